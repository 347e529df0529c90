//! The components of the lobby, and of the pages that lead to it.

pub(super) mod code_forms;
pub(super) mod crowd;
pub(super) mod door;
pub(super) mod name_form;
pub(super) mod qr_code;
pub(super) mod settings;
pub(super) mod share;
