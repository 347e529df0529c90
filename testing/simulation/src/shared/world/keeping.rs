//! Carries the requests of a kept room, and checks what its server holds.

use delta_crdt::Lattice;
use seesaw_protocol::invitation::Invitation;
use seesaw_room::shared::{Kept, Store, Value};

use super::World;
use crate::event::{Leg, Trip};
use crate::ids::TabId;
use crate::scene::Scene;
use crate::shared::ledger::{Modelled, Session, includes};
use crate::shared::stores::Stores;

impl<T: Modelled> World<T> {
    pub(super) fn send_requests(&mut self, tab: TabId) {
        let Scene { env, tabs, .. } = &mut self.scene;
        let life = tabs[tab].lives();
        while let Some(request) =
            tabs[tab].session_mut().and_then(seesaw_room::Session::poll_request)
        {
            Stores::send(env, (tab, life), request);
        }
    }

    pub(in crate::shared) fn continue_trip(&mut self, Trip { tab, life, store, leg }: Trip) {
        let Scene { env, tabs, ledger, .. } = &mut self.scene;
        let Some(stores) = &mut self.stores else { return };
        match leg {
            Leg::There { request, is_awaited } => {
                let deletes = !request.delete.is_empty();
                let is_excessive = T::Value::CAN_SPLIT && stores.is_large_rewrite(&request);
                let losses = stores.losses;
                let response = stores.answer(env, (tab, store), request);
                env.note(|| format!("{tab} ⇒ {store:?}, answered: {}", response.is_some()));
                if store == Store::Device && response.is_none() {
                    // The next page may have to read the device twice before it has its earlier changes.
                    self.left_behind[tab.index()] = None;
                }
                if is_awaited {
                    Stores::travel(
                        env,
                        Trip { tab, life, store, leg: Leg::Back { response, losses } },
                    );
                }
                if stores.losses != losses {
                    self.confirmed = T::Changes::default();
                } else if is_excessive {
                    self.blame(tab, "has rewritten more than a small piece".into());
                } else if deletes && store == Store::Server && !self.server_has(&self.confirmed) {
                    self.blame(
                        tab,
                        "has made the server lose a change that it had confirmed".into(),
                    );
                }
            }
            Leg::Back { .. } if tabs[tab].lives() != life || tabs[tab].session().is_none() => {}
            // The answer waits until the page runs again.
            leg @ Leg::Back { .. } if tabs[tab].running().is_none() => {
                Stores::travel(env, Trip { tab, life, store, leg });
            }
            Leg::Back { response, losses } => {
                let now = tabs[tab].local(env.now());
                let Some(session) = tabs[tab].session_mut() else { return };
                let is_current = store == Store::Server && losses == stores.losses;
                let is_done = response.as_ref().is_some_and(|it| it.refusal.is_none());
                session.handle_response(now, store, response);
                if is_current && is_done && session.kept() == Kept::OnServer {
                    self.confirmed.merge(&session.value().changes(&ledger.record, None));
                }
                self.resume(tab);
            }
        }
    }

    /// At the end, a friend who comes alone must find all that was confirmed, and all that a page has.
    pub(super) fn check_server_has_all(&self, page: &Session<T>) -> Result<(), String> {
        let changes = page.value().changes(&self.scene.ledger.record, None);
        let has_all = self.server_has(&self.confirmed) && self.server_has(&changes);
        if has_all { Ok(()) } else { Err("has changes that the server lacks".into()) }
    }

    fn server_has(&self, changes: &T::Changes) -> bool {
        let Scene { ledger, game, .. } = &self.scene;
        self.stores.as_ref().is_none_or(|stores| {
            let friend = stores.visit::<T>(Invitation::public(*game));
            includes(&friend.value().changes(&ledger.record, None), changes)
        })
    }
}
