//! Lists a sitting's telephone codes for all its sites. A code is read out over the telephone to apply a change at an
//! offline site.

use ops_api::exam_day::amendments::{ListCodes, TelephoneCode};
use protocol::telephone::{Code, Order};

use crate::{
    Caller, Handler, Service, ServiceError, exam_day::halls::sheets::telephone_key, machines::heartbeats,
    query::district_name,
};

impl Handler for ListCodes {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (sessions, now) = (heartbeats::all_sessions(&service).await, service.now());
        service.centre.read(|state| {
            let (original, mut codes) = (state.original_of(self.sitting)?, Vec::new());
            for site in state.sites_of(original) {
                let mut joined = state.nodes_at(site).filter(|(_, row)| row.contact.is_some());
                let connected = joined.all(|(id, _)| {
                    sessions
                        .get(&id)
                        .is_some_and(|heard| heartbeats::is_connected(heard, now))
                });
                let is_wanted = !(connected && self.cut_off == Some(true));
                let Some(key) = telephone_key(&service, state, site).filter(|_| is_wanted) else {
                    continue;
                };
                let orders = Order::all_of(state.terms(original, site).amendment);
                codes.extend(orders.into_iter().filter_map(|order| {
                    Some(TelephoneCode {
                        district: district_name(state, site.district),
                        venue: state.venue_name(site).map(str::to_owned),
                        connected,
                        change: order.to_string(),
                        code: Code::new(&key, original, shortened(order))?.to_string(),
                    })
                }));
            }
            // Sort each district's venues by name, and keep the order of the districts.
            for of_district in codes.chunk_by_mut(|one, other| one.district == other.district) {
                of_district.sort_by(|one, other| one.venue.cmp(&other.venue));
            }
            Ok(codes)
        })
    }
}

/// Cuts a reserve's number to the last five digits, which is all that a code holds. The node completes it.
fn shortened(mut order: Order) -> Order {
    if let Order::Reserve(reserve) = &mut order {
        reserve.0 %= 100_000;
    }
    order
}
