//! The bytes, audit entries and rows of level 10: the deliveries' commands, and the tables that other commands fill from that level on.

use protocol::{
    ids::{CandidateId, DistrictId, NodeId},
    time::Instant,
};

use super::DeliveryCommand as C;
use crate::{
    SubjectCommand::Deliveries, model::effects::Changes, state::State, subjects::closings::PAST_SITTING,
    tests::Golden,
};

pub(crate) fn golden() -> Golden {
    let commands = vec![
        (
            "11 00 fbe903 01 5a 04",
            Deliveries(C::Confirm(PAST_SITTING, vec![(NodeId(90), Instant(2))])),
            "level 10",
        ),
        (
            "11 01 fbe903 5a 06",
            Deliveries(C::ConfirmCarried(PAST_SITTING, NodeId(90), Instant(3))),
            "level 10|confirm carried logs|sitting 1001: all logs of node m, as exported on 1970-01-01 05:30:00 IST||",
        ),
        (
            "11 02 fbe903 0100 0172",
            Deliveries(C::WriteOff(PAST_SITTING, DistrictId(1).into(), "r".into())),
            "level 10|write off answers|writing off the undelivered answers of Poona in sitting 1001|r|asked by  Asha",
        ),
        ("11 03 fbe903", Deliveries(C::Settle(PAST_SITTING)), "level 10"),
    ];
    Golden { commands, rows: ROWS }
}

/// Raises the feature level to 10 before [`PAST_SITTING`] ends, and leaves its district's answers undelivered.
pub(crate) fn prepare_golden(state: &mut State) {
    let mut changes = Changes {
        at: Instant(-1_000_000),
        ..Changes::default()
    };
    state.registry.level.put(&mut changes, (), 10);
    state.begin_tracking_deliveries(&mut changes);
    let (who, site) = (CandidateId(77), DistrictId(1).into());
    state.note_departure((PAST_SITTING, site), who, &mut changes);
    state
        .subjects
        .deliveries
        .opened
        .put(&mut changes, (PAST_SITTING, NodeId(1)), Instant(1));
    state
        .subjects
        .places
        .put_golden((PAST_SITTING, who), &mut changes);
    state
        .subjects
        .cases
        .put_golden_start((PAST_SITTING, who), site, &mut changes);
    state.subjects.closings.put_golden_undelivered(&mut changes);
    state
        .subjects
        .differences
        .put_golden((PAST_SITTING, who), &mut changes);
}

const ROWS: &[&str] = &[
    "8d00000000000000020000004d, 01010601017601680173",
    "8e000003e90000004d, 0101017601680173",
    "8f000003e90000004d, 01010006",
    "90, 01fc7f841e00",
    "91000003e90000005a, 0106",
    "92000003e900000001, 0102",
    "93000003e90001 00x8, 01123a30000001 00x7 100000004d00fc7f841e00",
    "94000003e90001 00x8, 0101720d4173686120616e642042616c75c8",
    "95000003e9, 01c8",
    "96000000000000000200000001, 0102fbe90301017600fbe9030101760101720162 06",
    "dd000000000000000200000001, 01 0174 0162 01 01 0164",
    "c80000000000000002 00000001 00x8, 01 06 0162 02 014d 01fbe903 010170 01 0166 016f 016e 01 014d 04",
    "c90000000000000002, 0106",
    "ca000000000000000200000001, 0101",
    "cb000003e90000004d00000001 00x7 02, 0103",
];
