//! Finding elements by role and accessible name, as assistive technology does. The browser itself
//! computes both (WebDriver, sections "Get Computed Role" and "Get Computed Label").

use std::fmt;

use anyhow::{Result, bail};
use http::Method;
use thirtyfour::{
    ElementId, RequestData, SessionId, WebElement,
    common::command::FormatRequestData,
    error::{WebDriverError, WebDriverErrorInner},
    session::scriptret::ScriptRet,
};

use crate::{
    browser::Browser,
    wait::{Poll, until},
};

/// The WAI-ARIA role of an element.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "WAI-ARIA defines the roles")]
pub enum Role {
    Alert,
    Button,
    Checkbox,
    Heading,
    Image,
    Link,
    List,
    Spinbutton,
    Table,
    Textbox,
    Timer,
}

impl Role {
    /// Its name in WAI-ARIA.
    fn name(self) -> &'static str {
        match self {
            Self::Alert => "alert",
            Self::Button => "button",
            Self::Checkbox => "checkbox",
            Self::Heading => "heading",
            Self::Image => "image",
            Self::Link => "link",
            Self::List => "list",
            Self::Spinbutton => "spinbutton",
            Self::Table => "table",
            Self::Textbox => "textbox",
            Self::Timer => "timer",
        }
    }

    /// A selector of the elements that can have this role. The browser says which of them have it.
    fn candidates(self) -> &'static str {
        match self {
            Self::Alert => "[role=alert]",
            Self::Button => "button, [role=button], summary, input[type=submit]",
            Self::Checkbox => "input[type=checkbox], [role=checkbox]",
            Self::Heading => "h1, h2, h3, h4, [role=heading]",
            Self::Image => "img, svg, [role=img]",
            Self::Link => "a[href], [role=link]",
            Self::List => "ul, ol, [role=list]",
            Self::Spinbutton => "input[type=number], [role=spinbutton]",
            Self::Table => "table, [role=table]",
            Self::Textbox => "input, textarea, [role=textbox]",
            Self::Timer => "[role=timer]",
        }
    }
}

/// Records the texts of all live regions from the beginning of a page, as a screen reader would
/// read them out. Needed by [`Browser::wait_for_announcement`].
pub(crate) const RECORD_ANNOUNCEMENTS: &str = "window.announcements = new Set();
    new MutationObserver(() => {
        for (const part of document.querySelectorAll('[aria-live], [aria-live] > *, [role=status]'))
            announcements.add(part.textContent);
    }).observe(document, { subtree: true, childList: true, characterData: true });";

/// The WebDriver command for a property that the browser computes for assistive technology: `role`
/// or `label`.
#[derive(Debug)]
struct GetComputed {
    element: ElementId,
    property: &'static str,
}

impl FormatRequestData for GetComputed {
    fn format_request(&self, session: &SessionId) -> RequestData {
        let Self { element, property } = self;
        let path = format!("session/{session}/element/{element}/computed{property}");
        RequestData::new(Method::GET, path)
    }
}

/// An element of a page. Its methods fail once the page has replaced it.
#[derive(Clone, Debug)]
pub struct Element(WebElement);

impl Element {
    /// Its visible text.
    pub async fn text(&self) -> Result<String> {
        Ok(self.0.text().await?)
    }

    /// The value of a form field.
    pub async fn value(&self) -> Result<String> {
        Ok(self.0.value().await?.unwrap_or_default())
    }

    pub(crate) fn web_element(&self) -> &WebElement {
        &self.0
    }

    /// The element as an argument of [`Browser::script`].
    pub(crate) fn to_argument(&self) -> Result<serde_json::Value> {
        Ok(self.0.to_json()?)
    }
}

impl Browser {
    /// Waits for the one visible element with this role and accessible name.
    ///
    /// # Errors
    /// If there are several.
    pub async fn find(&self, role: Role, name: &str) -> Result<Element> {
        until(Locator(role, name), async || self.locate(role, name).await).await
    }

    /// Waits for an element, and runs `action` on it; again if the page replaces the element
    /// meanwhile.
    pub(crate) async fn find_and<T>(
        &self,
        role: Role,
        name: &str,
        action: impl AsyncFn(&Element) -> Result<T>,
    ) -> Result<T> {
        until(Locator(role, name), async || match self.locate(role, name).await? {
            Poll::Ready(element) => match action(&element).await {
                Err(error) if error.downcast_ref().is_some_and(is_being_drawn) => {
                    Ok(Poll::Pending("the page is drawing the element".to_owned()))
                }
                outcome => outcome.map(Poll::Ready),
            },
            Poll::Pending(seen) => Ok(Poll::Pending(seen)),
        })
        .await
    }

    /// Whether the element is visible now.
    ///
    /// # Errors
    /// If there are several.
    pub async fn is_visible(&self, role: Role, name: &str) -> Result<bool> {
        Ok(matches!(self.locate(role, name).await?, Poll::Ready(_)))
    }

    /// Waits until the element has the focus. Each poll looks for it again, because a placeholder may have its name
    /// while a page loads.
    pub async fn wait_for_focus(&self, role: Role, name: &str) -> Result<()> {
        let script = "const now = document.activeElement;
            return [now === arguments[0], now.outerHTML.slice(0, 80)]";
        let read_focus =
            async |element: &Element| self.script(script, vec![element.to_argument()?]).await;
        until(format!("the focus on {}", Locator(role, name)), async || {
            let (focused, seen): (bool, String) = self.find_and(role, name, read_focus).await?;
            Ok(Poll::ready_if(focused, seen))
        })
        .await
    }

    /// Whether the whole element is inside the viewport, without scrolling.
    pub async fn is_in_viewport(&self, role: Role, name: &str) -> Result<bool> {
        let script = "const box = arguments[0].getBoundingClientRect();
            return box.left >= 0 && box.top >= 0
                && box.right <= innerWidth && box.bottom <= innerHeight";
        let is_inside =
            async |element: &Element| self.script(script, vec![element.to_argument()?]).await;
        self.find_and(role, name, is_inside).await
    }

    /// Waits for an announcement that contains this text. All announcements since the page was
    /// opened count, also those that are no longer shown.
    pub async fn wait_for_announcement(&self, text: &str) -> Result<()> {
        until(format!("the announcement “{text}”"), async || {
            let all: Vec<String> = self.script("return [...announcements]", Vec::new()).await?;
            Ok(Poll::ready_if(all.iter().any(|one| one.contains(text)), format!("{all:?}")))
        })
        .await
    }

    async fn locate(&self, role: Role, name: &str) -> Result<Poll<Element>> {
        let mut found = Vec::new();
        let mut others = Vec::new();
        for (element, label) in self.candidates(role).await? {
            if label != name {
                others.push(label);
            } else if self.is_shown_as(role, &element).await? {
                found.push(element);
            }
        }
        match found.len() {
            0 => Ok(Poll::Pending(format!("elements “{}” named {others:?}", role.name()))),
            1 => Ok(Poll::Ready(found.remove(0))),
            several => bail!("there are {several} of {}", Locator(role, name)),
        }
    }

    /// All visible elements of this role, with their accessible names.
    pub async fn find_all(&self, role: Role) -> Result<Vec<(Element, String)>> {
        let mut all = Vec::new();
        for (element, label) in self.candidates(role).await? {
            if self.is_shown_as(role, &element).await? {
                all.push((element, label));
            }
        }
        Ok(all)
    }

    /// The elements that are laid out and can have this role, with their accessible names. Each question to the
    /// driver takes milliseconds, so one script filters out the many controls of closed sheets.
    async fn candidates(&self, role: Role) -> Result<Vec<(Element, String)>> {
        let script = "return [...document.querySelectorAll(arguments[0])]
            .filter(element => element.getClientRects().length > 0)";
        let found = self.driver().execute(script, vec![role.candidates().into()]).await;
        let mut all = Vec::new();
        for element in unless_replaced(found.and_then(ScriptRet::elements))?.unwrap_or_default() {
            let label = unless_replaced(self.computed(&element, "label").await)?;
            all.extend(label.map(|label| (Element(element), label)));
        }
        Ok(all)
    }

    async fn is_shown_as(&self, role: Role, Element(element): &Element) -> Result<bool> {
        let computed = unless_replaced(self.computed(element, "role").await)?;
        Ok(computed.as_deref() == Some(role.name())
            && unless_replaced(element.is_displayed().await)? == Some(true))
    }

    async fn computed(
        &self,
        element: &WebElement,
        property: &'static str,
    ) -> Result<String, WebDriverError> {
        let element = element.element_id();
        self.driver().cmd(GetComputed { element, property }).await?.value()
    }
}

/// The description of an element in messages.
struct Locator<'a>(Role, &'a str);

impl fmt::Display for Locator<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(role, name) = self;
        match *name {
            "" => write!(out, "the {} without a name", role.name()),
            name => write!(out, "the {} “{name}”", role.name()),
        }
    }
}

/// `None` if the page has replaced the element that was asked about. The next poll finds the new one.
fn unless_replaced<T>(response: Result<T, WebDriverError>) -> Result<Option<T>> {
    match response {
        Err(error) if is_being_drawn(&error) => Ok(None),
        response => Ok(Some(response?)),
    }
}

/// Whether the page is just drawing an element, so that it can be used a moment later: the page has
/// replaced the element since it was found, or the element has no size yet, or sleeps.
fn is_being_drawn(error: &WebDriverError) -> bool {
    matches!(
        error.as_inner(),
        WebDriverErrorInner::StaleElementReference(_)
            | WebDriverErrorInner::ElementNotInteractable(_)
            | WebDriverErrorInner::ElementClickIntercepted(_)
    )
}
