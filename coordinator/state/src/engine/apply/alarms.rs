//! Raises alarms. Alarms of the same kind about the same log share one row, which counts them.

use protocol::{ids::LogId, time::Instant};

use crate::{
    model::{
        alarm::{Alarm, AlarmKind},
        bounds::ALARMS_MAX,
        effects::Changes,
    },
    state::State,
    storage::{row::Number, table::Table},
};

impl State {
    pub(super) fn alarm(
        &mut self,
        kind: AlarmKind,
        log: LogId,
        detail: String,
        at: Instant,
        changes: &mut Changes,
    ) {
        let next = self.registry.count(changes, |counters| {
            counters.alarm += 1;
            counters.alarm
        });
        let alarm = Alarm {
            kind,
            log,
            detail,
            first: at,
            last: at,
            count: 1,
        };
        raise(&mut self.alarms, next, alarm, changes);
    }
}

/// Stores `alarm`, or merges it into the stored alarm of the same kind and log. `next` is its row number if it is new.
/// Beyond [`ALARMS_MAX`], the least recently raised alarm is dropped.
fn raise(alarms: &mut Table<Number, Alarm>, next: u64, alarm: Alarm, changes: &mut Changes) {
    let held = alarms
        .iter()
        .find(|(_, held)| held.kind == alarm.kind && held.log == alarm.log)
        .map(|(number, held)| (*number, held.clone()));
    let (number, raised) = match held {
        Some((number, held)) => {
            let raised = Alarm {
                first: held.first,
                count: held.count + 1,
                ..alarm
            };
            (number, raised)
        }
        None => (Number(next), alarm),
    };
    // Report only the 1st, 2nd, 4th, 8th... occurrence, so that a repeating alarm does not flood the server's log.
    if raised.count.is_power_of_two() {
        changes.alarms.push(raised.clone());
    }
    alarms.put(changes, number, raised);
    if alarms.len() > ALARMS_MAX {
        let quietest = alarms
            .iter()
            .min_by_key(|(number, alarm)| (alarm.last, **number))
            .map(|(number, _)| *number);
        if let Some(number) = quietest {
            alarms.remove(changes, &number);
        }
    }
}
