//! A link as a QR code. The page draws it, so that the link's secret reaches no server.

use qrcode::QrCode as Code;
use qrcode::render::svg;
use yew::prelude::*;

use crate::components::use_words;

#[derive(PartialEq, Properties)]
pub(crate) struct QrCodeProps {
    pub(crate) url: AttrValue,
}

/// The picture; nothing for an address that is too long for one.
#[component]
pub(crate) fn QrCode(QrCodeProps { url }: &QrCodeProps) -> Html {
    let words = use_words();
    let Ok(code) = Code::new(url.as_bytes()) else { return Html::default() };
    let picture = code.render::<svg::Color<'_>>().module_dimensions(1, 1).build();
    let src = format!("data:image/svg+xml,{}", js_sys::encode_uri_component(&picture));
    html! { <img {src} alt={words.qr_code()} width="160" height="160" /> }
}
