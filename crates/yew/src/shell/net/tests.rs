//! The two ends of a link in one page, over real peer connections.

use core::cell::RefCell;
use core::future::poll_fn;
use core::task::{Poll, Waker};
use std::collections::VecDeque;
use std::rc::Rc;

use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling::{Candidate, Description};
use seesaw_room::{Command, Input, LinkId};
use wasm_bindgen_test::wasm_bindgen_test;

use super::Network;

/// An end of the link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    Offerer,
    Answerer,
}

use End::{Answerer, Offerer};

/// The id of the link at both ends, each of which has ids of its own.
const LINK: LinkId = LinkId(7);

/// The inputs that both ends report, in order.
#[derive(Clone, Default)]
struct Inbox(Rc<RefCell<Reports>>);

#[derive(Default)]
struct Reports {
    inputs: VecDeque<(End, Input)>,
    /// The test, if it waits for a report.
    waker: Option<Waker>,
}

impl Inbox {
    fn network(&self, end: End) -> Network {
        let inbox = self.clone();
        let sink = move |input| {
            let mut reports = inbox.0.borrow_mut();
            reports.inputs.push_back((end, input));
            if let Some(waker) = reports.waker.take() {
                waker.wake();
            }
        };
        Network::new(Rc::new(sink))
    }

    async fn next(&self) -> (End, Input) {
        poll_fn(|cx| {
            let mut reports = self.0.borrow_mut();
            if let Some(input) = reports.inputs.pop_front() {
                return Poll::Ready(input);
            }
            reports.waker = Some(cx.waker().clone());
            Poll::Pending
        })
        .await
    }

    /// The reports, apart from candidates, until another link has come up and gone. By then all
    /// reports that are under way have come.
    async fn rest(&self) -> Vec<(End, Input)> {
        drop(Pair::connected().await);
        let inputs = core::mem::take(&mut self.0.borrow_mut().inputs);
        inputs.into_iter().filter(|(_, input)| !matches!(input, Input::Gathered { .. })).collect()
    }
}

struct Pair {
    inbox: Inbox,
    offerer: Network,
    answerer: Network,
    /// Candidates of each end that wait for its description, as the session holds them back.
    gathered: [Option<Vec<Candidate>>; 2],
}

impl Pair {
    /// Two ends of which one makes an offer.
    fn offering() -> Self {
        let inbox = Inbox::default();
        let offerer = inbox.network(Offerer);
        let answerer = inbox.network(Answerer);
        let gathered = [Some(Vec::new()), Some(Vec::new())];
        let mut pair = Self { inbox, offerer, answerer, gathered };
        pair.offerer.carry_out(Command::MakeOffer { link: LINK });
        pair
    }

    /// Two ends whose link is up.
    async fn connected() -> Self {
        let mut pair = Self::offering();
        pair.bring_up(|_| true).await;
        pair
    }

    /// Signals until both ends report that the link is up. Candidates of an end for which `signals`
    /// is false get lost.
    async fn bring_up(&mut self, signals: impl Fn(End) -> bool) {
        let mut up = 0;
        while up < 2 {
            match self.inbox.next().await {
                (_, Input::LinkUp { link: LINK }) => up += 1,
                (end, Input::Gathered { .. }) if !signals(end) => {}
                (end, input) => self.signal(end, input),
            }
        }
    }

    /// Carries a description or a candidate to the other end, as the sessions and the signalling
    /// server do: candidates follow their description.
    fn signal(&mut self, from: End, input: Input) {
        let link = LINK;
        let to = if from == Offerer { Answerer } else { Offerer };
        match input {
            Input::Described { description, .. } => {
                let gathered = self.gathered[from as usize].take().unwrap_or_default();
                self.end(to).carry_out(match from {
                    Offerer => Command::MakeAnswer { link, offer: description },
                    Answerer => Command::TakeAnswer { link, answer: description },
                });
                for candidate in gathered {
                    self.end(to).carry_out(Command::TakeCandidate { link, candidate });
                }
            }
            Input::Gathered { candidate, .. } => match &mut self.gathered[from as usize] {
                Some(gathered) => gathered.push(candidate),
                None => self.end(to).carry_out(Command::TakeCandidate { link, candidate }),
            },
            input => panic!("{from:?} reports {input:?}"),
        }
    }

    fn end(&mut self, end: End) -> &mut Network {
        match end {
            Offerer => &mut self.offerer,
            Answerer => &mut self.answerer,
        }
    }

    fn send(&mut self, from: End, channel: Channel, bytes: &[u8]) {
        let bytes = bytes.to_vec();
        self.end(from).carry_out(Command::Send { link: LINK, channel, bytes: bytes.into() });
    }

    /// The next report that is not a candidate.
    async fn next(&mut self) -> (End, Input) {
        loop {
            match self.inbox.next().await {
                (_, Input::Gathered { .. }) => {}
                report => return report,
            }
        }
    }
}

fn received(channel: Channel, bytes: &[u8]) -> Input {
    Input::Received { link: LINK, channel, bytes: bytes.to_vec() }
}

#[wasm_bindgen_test]
async fn a_link_carries_both_channels_both_ways() {
    let mut pair = Pair::connected().await;
    for (from, to) in [(Offerer, Answerer), (Answerer, Offerer)] {
        for channel in Channel::ALL {
            let bytes = [0, 255, u8::try_from(channel.id()).unwrap()];
            pair.send(from, channel, &bytes);
            assert_eq!(pair.next().await, (to, received(channel, &bytes)));
        }
    }
}

/// A path that died is replaced without the loss of a message: the channels stay open, and no new
/// link comes up.
#[wasm_bindgen_test]
async fn a_link_goes_on_while_ice_is_restarted() {
    let mut pair = Pair::connected().await;
    pair.gathered = [Some(Vec::new()), Some(Vec::new())];
    pair.offerer.carry_out(Command::MakeOffer { link: LINK });
    pair.send(Offerer, Channel::Control, b"before");
    let mut described = Vec::new();
    let mut received = Vec::new();
    while described.len() < 2 || received.is_empty() {
        match pair.inbox.next().await {
            (end, Input::Received { bytes, .. }) => received.push((end, bytes)),
            (end, input) => {
                if let Input::Described { description, .. } = &input {
                    described.push((end, description.kind.clone()));
                }
                pair.signal(end, input);
            }
        }
    }
    assert_eq!(described, [(Offerer, "offer".into()), (Answerer, "answer".into())]);
    assert_eq!(received, [(Answerer, b"before".to_vec())]);
    pair.send(Answerer, Channel::Control, b"after");
    loop {
        match pair.inbox.next().await {
            (end, input @ Input::Gathered { .. }) => pair.signal(end, input),
            (end, Input::Received { bytes, .. }) => {
                assert_eq!(end, Offerer);
                assert_eq!(bytes, b"after".to_vec());
                break;
            }
            other => panic!("the restart reports {other:?}"),
        }
    }
}

/// The adapter does not hold candidates back, and needs not: the browser takes them while it sets
/// the description that precedes them. Each end in turn is the only one whose candidates arrive, all
/// that it has by then in the same turn as its description.
#[wasm_bindgen_test]
async fn candidates_in_the_same_turn_as_their_description_are_used() {
    for end in [Offerer, Answerer] {
        let mut pair = Pair::offering();
        let description = loop {
            match pair.inbox.next().await {
                (from, input @ Input::Described { .. }) if from == end => break input,
                (from, Input::Gathered { .. }) if from != end => {}
                (from, input) => pair.signal(from, input),
            }
        };
        while pair.gathered[end as usize].as_ref().is_some_and(Vec::is_empty) {
            let (from, input) = pair.inbox.next().await;
            if from == end {
                pair.signal(from, input);
            }
        }
        pair.signal(end, description);
        pair.bring_up(|from| from == end).await;
    }
}

#[wasm_bindgen_test]
async fn messages_sent_before_closing_arrive_and_then_the_link_is_down_once() {
    const MESSAGES: usize = 20;
    let mut pair = Pair::connected().await;
    // Far more than the channel sends at once.
    let large = vec![1; 16 * 1024];
    for _ in 0..MESSAGES {
        pair.send(Offerer, Channel::Control, &large);
    }
    pair.offerer.carry_out(Command::Close { link: LINK });
    for _ in 0..MESSAGES {
        assert_eq!(pair.next().await, (Answerer, received(Channel::Control, &large)));
    }
    assert_eq!(pair.next().await, (Answerer, Input::LinkDown { link: LINK }));
    assert_eq!(
        pair.inbox.rest().await,
        [],
        "the other end goes down once, and this one reports nothing"
    );
}

#[wasm_bindgen_test]
async fn a_page_that_closes_all_links_still_sends_its_last_messages() {
    let mut pair = Pair::connected().await;
    pair.send(Offerer, Channel::Control, b"bye");
    assert_eq!(pair.offerer.close_all(), [Input::LinkDown { link: LINK }]);
    assert_eq!(pair.next().await, (Answerer, received(Channel::Control, b"bye")));
    assert_eq!(pair.next().await, (Answerer, Input::LinkDown { link: LINK }));
}

#[wasm_bindgen_test]
async fn congestion_of_the_live_channel_and_its_end_are_reported_once() {
    let mut pair = Pair::connected().await;
    let large = vec![1; 16 * 1024];
    for _ in 0..20 {
        pair.send(Offerer, Channel::Live, &large);
    }
    let mut reports = Vec::new();
    while reports.last() != Some(&Input::Drained { link: LINK }) {
        if let (Offerer, input) = pair.next().await {
            reports.push(input);
        }
    }
    assert_eq!(reports, [Input::Congested { link: LINK }, Input::Drained { link: LINK }]);
}

#[wasm_bindgen_test]
async fn an_invalid_offer_takes_the_link_down() {
    let inbox = Inbox::default();
    let mut network = inbox.network(Answerer);
    let offer = Description { kind: "offer".into(), sdp: "garbage".into() };
    network.carry_out(Command::MakeAnswer { link: LINK, offer });
    assert_eq!(inbox.next().await, (Answerer, Input::LinkDown { link: LINK }));
}
