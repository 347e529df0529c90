//! A link as a QR code. The page draws it, so that the link's secret reaches no server.

use qrcode::QrCode as Code;
use qrcode::render::svg;
use yew::prelude::*;

use crate::text::words;

#[derive(PartialEq, Properties)]
struct Props {
    url: AttrValue,
    label: &'static str,
}

/// The picture; nothing for an address that is too long for one.
pub(crate) fn qr_code(url: &str) -> Html {
    html! { <QrCode url={url.to_owned()} label={words().qr_code()} /> }
}

/// A component, so that a code is computed once and not in each frame of a round.
#[function_component]
fn QrCode(Props { url, label }: &Props) -> Html {
    let Ok(code) = Code::new(url.as_bytes()) else { return Html::default() };
    let picture = code.render::<svg::Color<'_>>().module_dimensions(1, 1).build();
    let src = format!("data:image/svg+xml,{}", js_sys::encode_uri_component(&picture));
    html! { <img {src} alt={*label} width="160" height="160" /> }
}
