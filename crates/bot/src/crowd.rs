//! The bots of one process, which play one game together.

use std::cell::RefCell;
use std::collections::{BTreeSet, VecDeque};
use std::io;
use std::net::IpAddr;
use std::num::NonZeroUsize;
use std::panic::resume_unwind;
use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;

use game::limits::{FINAL_TIMEOUT, INPUT_QUEUE};
use game::settings::Settings;
use game::{Action, Control, Session};
use practice::random::Rng;
use seesaw_room::engine::{Engine, Queued};
use seesaw_room::transport::Transport;
use seesaw_room::{Ending, Opening};
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};
use tracing::Instrument as _;

use crate::address::GameAddress;
use crate::clock::Clock;
use crate::hands::Hands;
use crate::identity::Identity;
use crate::link::Inbox;
use crate::network::Network;
use crate::player::{Player, PlayerNews};
use crate::recorder::Recorder;
use crate::report::RoundReport;
use crate::route::local_ip;
use crate::traffic::Meter;

/// How long to wait for the final counts to reach every bot after the first bot shows the result. The next round ends
/// the wait early. Replicas that differ compare their states each second.
const SETTLING: Duration = Duration::from_secs(30);

/// How many bots connect at the same time. Even a busy host can make this many connections within the few seconds that
/// each bot has to connect.
const CONNECTING: usize = 16;

/// The number of bots, the pace of their presses, and when they leave.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// How many bots there are.
    pub players: NonZeroUsize,
    /// The match that the first bot hosts and the others join. `None` if all bots join an existing game.
    pub hosting: Option<Hosting>,
    /// The mean time between two presses of a bot.
    pub pause: Duration,
    /// After how many rounds the bots leave; `None` for the end of the match.
    pub rounds: Option<u32>,
    /// The seed of the bots' presses.
    pub seed: u64,
}

/// The match that the first bot hosts.
#[derive(Clone, Copy, Debug)]
pub struct Hosting {
    /// The settings of the match.
    pub settings: Settings,
    /// With how many players the match starts; `None` if it starts when people are ready.
    pub start_with: Option<usize>,
}

/// News of the bots.
#[derive(Clone, Debug)]
pub enum News {
    /// A bot is in the game.
    Joined {
        /// Its name.
        name: String,
    },
    /// A round is counted down.
    Started {
        /// The number of the round, from 1.
        round: u8,
        /// The number of rounds in the match.
        rounds: u8,
    },
    /// A round is over. It is reported once more if presses that arrive later change its winners.
    Finished(RoundReport),
    /// A bot is no longer in the game, or could not join it.
    Ended {
        /// Its name.
        name: String,
        /// The reason.
        ending: Ending,
    },
}

/// Why the bots could not play.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CrowdError {
    /// The system has no randomness.
    #[error("the system gives no random numbers")]
    Random(#[from] getrandom::Error),
    /// The server's name can't be resolved.
    #[error("the server is not found")]
    Server(#[source] io::Error),
    /// No bot is left in the game, and the bots did not choose to leave. Holds the first bot's ending.
    #[error("{}", crate::endings::describe(*.0))]
    Ended(Ending),
    /// Nobody hosts the game.
    #[error("nobody hosts this game")]
    NoHost,
}

/// Plays until the match is over, or until `leave` completes. Must be called in a
/// [`LocalSet`](tokio::task::LocalSet), because the bots are tasks of one thread.
///
/// # Errors
///
/// [`CrowdError`] if the bots could not play to the end.
pub async fn play(
    address: GameAddress,
    options: Options,
    leave: impl Future<Output = ()>,
    mut on_news: impl FnMut(News),
) -> Result<(), CrowdError> {
    let ip = local_ip(&address).await.map_err(CrowdError::Server)?;
    let mut crowd = Crowd::new(address, ip, options)?;
    tokio::pin!(leave);
    while let Some(event) = crowd.next(leave.as_mut()).await {
        match event {
            Event::News(number, news) => crowd.handle(number, news, &mut on_news),
            Event::Settled => crowd.conclude(&mut on_news),
            Event::Leave => crowd.leave(),
        }
    }
    crowd.error.map_or(Ok(()), Err)
}

enum Event {
    /// A player has news.
    News(usize, PlayerNews),
    /// The time for the final counts of a round is over.
    Settled,
    /// The bots shall leave.
    Leave,
}

struct Crowd {
    options: Options,
    address: Rc<GameAddress>,
    ip: IpAddr,
    clock: Clock,
    rng: Rng,
    recorder: Rc<RefCell<Recorder>>,
    /// The bots that have not started yet.
    waiting: VecDeque<(usize, Identity)>,
    /// The bots that have started, and are not in the game yet.
    connecting: BTreeSet<usize>,
    /// Whether any bot has ever been in the game.
    has_joined: bool,
    names: Vec<String>,
    /// The queues of the bots that have started.
    players: Vec<Inbox>,
    tasks: JoinSet<()>,
    /// The end of the channel that the bots write to.
    reporter: UnboundedSender<(usize, PlayerNews)>,
    news: UnboundedReceiver<(usize, PlayerNews)>,
    /// The round that was last announced.
    started: Option<PlayerNews>,
    /// The deadline for reporting the finished round.
    settled_at: Option<Instant>,
    reported: u32,
    is_match_over: bool,
    is_leaving: bool,
    /// The first reason why a bot dropped out or could not join. Cleared when the bots choose to leave.
    error: Option<CrowdError>,
}

impl Crowd {
    /// Starts the first bots. If a bot hosts, only the host starts now, and the others follow once it is in the game.
    fn new(address: GameAddress, ip: IpAddr, options: Options) -> Result<Self, CrowdError> {
        let identities =
            (0..options.players.get()).map(|number| Ok((number, Identity::new(number)?)));
        let waiting: VecDeque<(usize, Identity)> =
            identities.collect::<Result<_, getrandom::Error>>()?;
        let name = |identity: &Identity| identity.profile.name.to_string();
        let names: Vec<String> = waiting.iter().map(|(_, identity)| name(identity)).collect();
        let ids = waiting.iter().map(|(_, identity)| identity.player(address.invitation.room));
        let recorder = Recorder::new(ids.zip(names.iter().cloned()));
        // The channel can be unbounded: each bot sends only a few messages per round.
        let (reporter, news) = mpsc::unbounded_channel();
        let mut crowd = Self {
            options,
            address: Rc::new(address),
            ip,
            clock: Clock::start(),
            rng: Rng::new(options.seed),
            recorder: Rc::new(RefCell::new(recorder)),
            waiting,
            connecting: BTreeSet::new(),
            has_joined: false,
            names,
            players: Vec::new(),
            tasks: JoinSet::new(),
            reporter,
            news,
            started: None,
            settled_at: None,
            reported: 0,
            is_match_over: false,
            is_leaving: false,
            error: None,
        };
        crowd.start(if options.hosting.is_some() { 1 } else { CONNECTING });
        Ok(crowd)
    }

    /// Starts bots until `max_connecting` of them are connecting.
    fn start(&mut self, max_connecting: usize) {
        while self.connecting.len() < max_connecting
            && let Some((number, identity)) = self.waiting.pop_front()
        {
            let hosting = if number == 0 { self.options.hosting } else { None };
            let opening = if hosting.is_some() { Opening::Create } else { Opening::Join };
            let (inputs, queue) = mpsc::channel(INPUT_QUEUE);
            let config = identity.config(self.address.invitation, opening);
            // All bots share one log, so each line names its bot.
            let span = tracing::info_span!("bot", name = %identity.profile.name);
            let _entered = span.enter();
            let transport = Transport::new(&config, self.address.webrtc());
            let mut session = Session::new(config, self.clock.now());
            if let Some(Hosting { settings, .. }) = hosting {
                session.act(self.clock.now(), Action::Control(Control::Settings(settings)));
            }
            let player = Player {
                number,
                engine: Engine::new(session, Some(transport)),
                meter: Meter::default(),
                keys: identity.keys,
                network: Network::new(Rc::clone(&self.address), self.ip, inputs.clone()),
                inputs: queue,
                hands: Hands::new(self.options.pause, self.rng.fork()),
                clock: self.clock,
                recorder: Rc::clone(&self.recorder),
                news: self.reporter.clone(),
                start_with: hosting.and_then(|hosting| hosting.start_with),
                is_ready: false,
                told: None,
            };
            self.players.push(inputs);
            self.connecting.insert(number);
            self.tasks.spawn_local(player.run().in_current_span());
        }
    }

    /// Waits for the next event. Returns `None` once no bot is left and all news has been delivered.
    async fn next(&mut self, mut leave: Pin<&mut impl Future<Output = ()>>) -> Option<Event> {
        let settled_at = self.settled_at;
        let settled = async { sleep_until(settled_at.unwrap_or_else(Instant::now)).await };
        tokio::pin!(settled);
        loop {
            tokio::select! {
                biased;
                Some((number, news)) = self.news.recv() => return Some(Event::News(number, news)),
                () = &mut settled, if settled_at.is_some() => return Some(Event::Settled),
                ended = self.tasks.join_next() => match ended {
                    Some(Ok(())) => {}
                    Some(Err(error)) => resume_unwind(error.into_panic()),
                    None => return None,
                },
                () = &mut leave, if !self.is_leaving => return Some(Event::Leave),
            }
        }
    }

    fn handle(&mut self, number: usize, news: PlayerNews, on_news: &mut impl FnMut(News)) {
        let name = self.names[number].clone();
        match news {
            PlayerNews::Joined => {
                on_news(News::Joined { name });
                self.has_joined = true;
                self.connecting.remove(&number);
                self.start(CONNECTING);
            }
            PlayerNews::Started { .. } if self.is_match_over => self.conclude(on_news),
            PlayerNews::Started { round, rounds } => {
                if self.started.replace(news.clone()) != Some(news) {
                    self.report(true, on_news);
                    on_news(News::Started { round, rounds });
                }
            }
            PlayerNews::Result => {
                self.settled_at.get_or_insert_with(|| Instant::now() + SETTLING);
                self.report(false, on_news);
            }
            PlayerNews::Podium { is_settled } => {
                if !std::mem::replace(&mut self.is_match_over, true) {
                    self.settled_at = Some(Instant::now() + FINAL_TIMEOUT);
                }
                if is_settled {
                    self.conclude(on_news);
                }
            }
            // Once a bot is in the game, somebody hosts it, and the others find the host.
            PlayerNews::HostAbsent if self.has_joined || self.is_leaving => {}
            PlayerNews::HostAbsent => {
                self.leave();
                self.error = Some(CrowdError::NoHost);
            }
            PlayerNews::Ended(ending) => {
                on_news(News::Ended { name, ending });
                if !self.is_leaving {
                    self.error.get_or_insert(CrowdError::Ended(ending));
                }
                if self.connecting.remove(&number) {
                    if !self.has_joined {
                        // The others would be kept out for the same reason.
                        self.waiting.clear();
                    }
                    self.start(CONNECTING);
                }
            }
        }
    }

    /// Waits for no more presses, and leaves if the match is over.
    fn conclude(&mut self, on_news: &mut impl FnMut(News)) {
        self.report(true, on_news);
        if self.is_match_over {
            self.leave();
        }
    }

    /// Reports the finished round once every bot knows all presses, or at once if `is_last_chance` is set.
    fn report(&mut self, is_last_chance: bool, on_news: &mut impl FnMut(News)) {
        if is_last_chance {
            self.settled_at = None;
        }
        let corrections = self.recorder.borrow_mut().take_corrections();
        for correction in corrections {
            on_news(News::Finished(correction));
        }

        let playing = self.tasks.len();
        let are_final = |agreeing| is_last_chance || agreeing >= playing;
        let recorder = Rc::clone(&self.recorder);
        while let Some(report) = recorder.borrow_mut().take_report(are_final) {
            // After the match, the deadline stays, because it also makes the bots leave.
            if !self.is_match_over {
                self.settled_at = None;
            }
            self.reported += 1;
            on_news(News::Finished(report));
            if self.options.rounds.is_some_and(|rounds| self.reported >= rounds) {
                return self.leave();
            }
        }
    }

    /// Lets every bot say goodbye.
    fn leave(&mut self) {
        if !std::mem::replace(&mut self.is_leaving, true) {
            self.error = None;
            self.waiting.clear();
            for player in &self.players {
                // A queue that is full belongs to a bot that is about to lose its links anyway.
                let _ = player.try_send(Queued::Action(Action::Control(Control::Leave)));
            }
        }
    }
}
