//! Hands an event of the machines and the network to the part that it concerns.

use crate::event::Event;
use crate::faults::Faults;
use crate::ids::EndId;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::strike;
use crate::workload::Callback;

/// Handles any event but those of users and checkers.
pub(crate) fn dispatch(world: &mut impl Shell, faults: &mut Faults, event: Event) {
    let Scene { env, connections, signalling, .. } = world.scene_mut();
    let delivery = match event {
        Event::OpenPage { tab } => return world.open_page(tab),
        Event::Wake { tab, ticket } => return world.call_back(tab, Callback::Alarm { ticket }),
        Event::Turn { tab } => return world.take_turn(tab),
        Event::Strike { fault } => return strike::strike(world, faults, fault),
        Event::Repair { repair } => return strike::repair(world, faults, &repair),
        Event::Press { .. }
        | Event::Look { .. }
        | Event::Misbehave { .. }
        | Event::StoreRequest { .. }
        | Event::ServerTime { .. }
        | Event::Check => {
            unreachable!("each kind of run handles {event:?} by itself")
        }
        Event::Signature { tab, life, input } => {
            return world.deliver_to_page(tab, life, *input);
        }
        Event::Described { end } => return described(world, end),
        Event::Control { end, last_sent_us } => {
            if !connections.control_arrives(env, end, last_sent_us) {
                return;
            }
            let up = connections.up(end);
            world.deliver(up);
            world.scene_mut().connections.take_control(end)
        }
        Event::Live { end, bytes } => {
            let up = connections.up(end);
            world.deliver(up);
            world.scene_mut().connections.take_live(end, bytes)
        }
        Event::Gathered { end } => connections.gathered(end),
        Event::Connect { offerer, tries } => return connections.connect(env, offerer, tries),
        Event::Up { end } => connections.up(end),
        Event::Down { end } => connections.down(env, end),
        Event::ConsentExpires { end, epoch } => {
            let expired = connections.consent_expired(env, end, epoch);
            if expired { connections.down(env, end) } else { None }
        }
        Event::SocketOpens { socket } => return signalling.opens(env, socket),
        Event::SocketFails { socket } => signalling.fail(socket),
        Event::SocketStale { socket, epoch } => signalling.give_up(env, socket, epoch),
        Event::SocketGone { socket } => return signalling.gone(env, socket),
        Event::ToServer { socket } => return signalling.arrives_at_server(env, socket),
        Event::ToPage { socket } => signalling.arrives_at_page(env, socket),
        Event::SocketIsForeign { socket } => signalling.report_foreign(socket),
        Event::MissEnds { socket } => return signalling.end_miss(env, socket),
        Event::ServerWake { ticket } => return signalling.wake(env, ticket),
    };
    world.deliver(delivery);
}

/// The browser has made a connection's own description, and begins to look for candidates.
fn described(world: &mut impl Shell, end: EndId) {
    let Some(delivery) = world.scene().connections.described(end) else { return };
    world.deliver(delivery);
    let env = &mut world.scene_mut().env;
    let span = env.rng.millis(1, 40);
    env.queue.after(span, Event::Gathered { end });
}
