//! Screenshots, in any size of viewport.

use std::{fs, path::Path};

use anyhow::{Context, Result};
use base64::{Engine as _, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use crate::{
    browser::Browser,
    wait::{Poll, until},
};

/// The part of the browser's window that shows the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Viewport {
    /// In CSS pixels.
    pub width: u32,
    /// In CSS pixels.
    pub height: u32,
    /// Whether it is a touch screen.
    pub touch: bool,
}

/// The part of the page that a screenshot shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Area {
    /// The visible part of the page.
    Viewport,
    /// The whole page, as far as it can be scrolled.
    FullPage,
}

/// The quality of WebP files, of 100. The edges of letters stay sharp.
const WEBP_QUALITY: u8 = 85;

impl Browser {
    /// Sets the viewport. Works only in Chromium. A phone gets its own size back when it loads a page.
    pub async fn set_viewport(&self, viewport: Viewport) -> Result<()> {
        let Viewport { width, height, touch } = viewport;
        let metrics = json!({
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": touch,
        });
        let cdp = self.cdp()?;
        cdp.send_raw("Emulation.setDeviceMetricsOverride", metrics).await?;
        let enabled = json!({ "enabled": touch });
        cdp.send_raw("Emulation.setTouchEmulationEnabled", enabled).await?;
        Ok(())
    }

    /// Resizes the window, so that the viewport has this width and height. Works in every engine.
    pub async fn resize(&self, size @ (width, height): (u32, u32)) -> Result<()> {
        until(format!("a viewport of {width} × {height}"), async || {
            let inner: (u32, u32) = self.script("return [innerWidth, innerHeight]", vec![]).await?;
            if inner != size {
                // The page may not know of the last change yet. The next poll then corrects this one.
                let outer = self.driver().get_window_rect().await?;
                let with_frame = |wanted: u32, outer: i64, inner: u32| {
                    wanted + u32::try_from(outer - i64::from(inner)).unwrap_or(0)
                };
                let width = with_frame(width, outer.width, inner.0);
                let height = with_frame(height, outer.height, inner.1);
                self.driver().set_window_rect(0, 0, width, height).await?;
            }
            Ok(Poll::ready_if(inner == size, format!("{inner:?}")))
        })
        .await
    }

    /// Whether the page is higher than the viewport.
    pub async fn is_higher_than_viewport(&self) -> Result<bool> {
        let script = "return document.documentElement.scrollHeight > innerHeight";
        self.script(script, Vec::new()).await
    }

    /// Waits for the end of all animations that have one.
    pub async fn wait_for_animations(&self) -> Result<()> {
        let script = "const finite = document.getAnimations().filter(animation =>
                Number.isFinite(animation.effect.getComputedTiming().endTime));
            const ends = finite.map(animation => animation.finished);
            return Promise.allSettled(ends).then(() => null)";
        self.script(script, Vec::new()).await
    }

    /// Takes a screenshot of the viewport, as a PNG file. Works in every engine.
    pub async fn screenshot(&self, file: &Path) -> Result<()> {
        Ok(self.driver().screenshot(file).await?)
    }

    /// Takes a screenshot of an area: a WebP file where the name says so, else a PNG file. Works
    /// only in Chromium.
    pub async fn screenshot_of(&self, area: Area, file: &Path) -> Result<()> {
        let is_webp = file.extension().is_some_and(|kind| kind == "webp");
        let mut options = if is_webp {
            json!({ "format": "webp", "quality": WEBP_QUALITY })
        } else {
            json!({ "format": "png" })
        };
        if area == Area::FullPage {
            options["captureBeyondViewport"] = true.into();
            options["clip"] = self.full_page_clip().await?;
        }
        let response = self.cdp()?.send_raw("Page.captureScreenshot", options).await?;
        let data = response["data"].as_str().context("the response contains no screenshot")?;
        fs::write(file, BASE64_STANDARD.decode(data)?)
            .with_context(|| format!("can't write {}", file.display()))
    }

    async fn full_page_clip(&self) -> Result<Value> {
        let metrics = self.cdp()?.send_raw("Page.getLayoutMetrics", json!({})).await?;
        let mut clip = metrics["cssContentSize"].clone();
        clip["scale"] = 1.into();
        Ok(clip)
    }
}
