//! Plays notes through Web Audio. The tones are synthesised, so that no file is loaded.
//!
//! The audio session keeps its default type, which mixes with other audio. The type `playback` would sound despite an
//! iPhone's silent switch, but stop the party's music.

use core::cell::RefCell;

use wasm_bindgen::JsValue;
use web_sys::{AudioContext, AudioContextState, OscillatorNode, OscillatorType};

use crate::browser;
use crate::view_model::Note;

/// The gain at which a note begins: loud enough for a party, and not so loud that it startles.
const LOUD: f32 = 0.2;

/// The gain at which it ends, 46 dB below [`LOUD`]. An exponential fade can't reach zero.
const FAINT: f32 = 0.001;

thread_local! {
    /// The page's audio context; `None` until a gesture has allowed creating it.
    static CONTEXT: RefCell<Option<AudioContext>> = const { RefCell::new(None) };
}

/// Makes the audio context, or resumes it. To be called within a gesture (a key or a touch):
/// browsers refuse it at any other time.
pub(crate) fn unlock() {
    CONTEXT.with_borrow_mut(|context| {
        match context {
            // Only a closed context can't be resumed, and nothing here closes it.
            Some(context) if context.state() != AudioContextState::Running => {
                let _ = context.resume();
            }
            Some(_) => {}
            // A browser without Web Audio stays silent.
            None => *context = AudioContext::new().ok(),
        }
    });
}

/// Stops the audio context until the next [`unlock`]. A running context keeps the device's audio awake.
pub(crate) fn suspend() {
    CONTEXT.with_borrow(|context| {
        if let Some(context) = context {
            // This fails only for a closed context.
            let _ = context.suspend();
        }
    });
}

/// Whether the browser lets the page play sounds now.
pub(crate) fn is_allowed() -> bool {
    CONTEXT.with_borrow(|it| it.as_ref().is_some_and(|it| it.state() == AudioContextState::Running))
}

/// Plays notes now. If the audio context does not run they are dropped.
pub(crate) fn play(notes: &[Note]) {
    CONTEXT.with_borrow(|context| {
        let running = |context: &&AudioContext| context.state() == AudioContextState::Running;
        let Some(context) = context.as_ref().filter(running) else { return };
        for note in notes {
            // The round goes on without a note that can't be played.
            let _ = tone(context, note, context.current_time());
        }
    });
}

/// Notes that wait for their time on the audio clock. Dropping this cancels them.
pub(crate) struct Scheduled(Vec<OscillatorNode>);

impl Drop for Scheduled {
    fn drop(&mut self) {
        for oscillator in &self.0 {
            // This fails only for an oscillator that was never started.
            let _ = oscillator.stop();
        }
    }
}

/// Schedules notes so that they are heard in `delay_secs`. Returns `None` if it is too late for that, or if the audio
/// context does not run.
pub(crate) fn schedule(notes: &[Note], delay_secs: f64) -> Option<Scheduled> {
    CONTEXT.with_borrow(|context| {
        let context = context.as_ref().filter(|it| it.state() == AudioContextState::Running)?;
        // Wireless headphones are a fifth of a second late. Not every browser tells.
        let latency_secs = browser::property(context, "outputLatency").as_f64().unwrap_or(0.0);
        if delay_secs < latency_secs {
            return None;
        }
        let start = context.current_time() + delay_secs - latency_secs;
        Some(Scheduled(notes.iter().filter_map(|note| tone(context, note, start).ok()).collect()))
    })
}

/// Plays a note of a sound that begins at `start` on the audio clock.
fn tone(context: &AudioContext, note: &Note, start: f64) -> Result<OscillatorNode, JsValue> {
    let from = start + note.at_secs;
    let until = from + note.fades_in_secs;
    let oscillator = context.create_oscillator()?;
    let gain = context.create_gain()?;
    // Small loudspeakers hardly play a sine, and a square is harsh.
    oscillator.set_type(OscillatorType::Triangle);
    oscillator.frequency().set_value(note.hertz);
    gain.gain().set_value_at_time(LOUD, from)?;
    gain.gain().exponential_ramp_to_value_at_time(FAINT, until)?;
    oscillator.connect_with_audio_node(&gain)?;
    gain.connect_with_audio_node(&context.destination())?;
    oscillator.start_with_when(from)?;
    oscillator.stop_with_when(until)?;
    Ok(oscillator)
}
