// @ts-nocheck
// A blog of whole pages. Turbo shows a page from its cache first, and then the server's.
import '@hotwired/turbo';
