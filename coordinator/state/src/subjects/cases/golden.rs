//! The golden bytes of this subject's commands and rows.

use protocol::{
    epoch::Epoch,
    hall::{Act, Deed, EntryId, FullEntry, IncidentKind, Report},
    ids::{AttemptKey, CandidateId, DeviceTag, Incarnation, LogId, NodeId, Sequence},
    record::{Event, Record},
    time::{Instant, When},
};

use super::{CaseCommand, CaseId, Kind, Lead, Source};
use crate::{
    SubjectCommand, model::effects::Changes, state::State, subjects::exam::GOLDEN_SITTING, tests::Golden,
};

const REPORT: EntryId = EntryId([0, 0, 0, 0, 0, 1]);

/// Indexes sample records, because most of this subject's tables are written by frames and not by its commands.
pub(crate) fn deliver_golden(state: &mut State) {
    let entry = |id, deed: Deed| FullEntry::new(Instant(1), "K".into(), deed).events(id);
    let report = Deed::Incident {
        kind: IncidentKind::Conduct,
        text: "t".into(),
        report: Some(Report::new("f".into(), "s".into(), vec!["w".into()])),
    };
    let started = Event::Started {
        epoch: Epoch::first(DeviceTag(1)),
        paper: "1v1".parse().unwrap(),
        deadline: Instant(2),
    };
    let part = Event::Incident {
        id: EntryId([4; 6]).record_id(),
        note: "continued: x".into(),
    };
    let reseated = Act::Reseated { seat: "A".into() };
    let events = [
        (7, entry(REPORT, report)),
        (7, entry(EntryId([2; 6]), Act::Present.into())),
        (7, entry(EntryId([3; 6]), reseated.into())),
        (7, vec![part]),
        (2, vec![started]),
    ];
    let log = LogId {
        node: NodeId(1),
        incarnation: Incarnation(1),
    };
    for (candidate, event) in events {
        let record = Record {
            when: When {
                at: Instant(1),
                elapsed_ms: 0,
                error_ms: 0,
            },
            attempt: AttemptKey {
                sitting: GOLDEN_SITTING,
                candidate: CandidateId(candidate),
            },
            event: event[0].clone(),
        };
        state.index_record((log, Sequence(1)), &record, Instant(1), &mut Changes::default());
    }
}

pub(crate) fn golden() -> Golden {
    let id = CaseId {
        sitting: GOLDEN_SITTING,
        district: protocol::ids::DistrictId(1),
        source: Source::Incident(REPORT),
    };
    let lead = Lead {
        sitting: GOLDEN_SITTING,
        district: id.district,
        kind: Kind::Speed,
        candidates: [CandidateId(7)].into(),
        text: "t".into(),
    };
    Golden {
        commands: vec![
            (
                "0c 00 01 fbe803 01 00 0c 30x11 31 0172",
                SubjectCommand::Cases(CaseCommand::Dismiss([id].into(), "r".into())),
                "level 9|dismiss cases|case 1000-1-000000000001, a report of unfair means|r|asked by  Asha",
            ),
            (
                "0c 01 01 fbe803 01 09 01 07 0174",
                SubjectCommand::Cases(CaseCommand::OpenForLeads(vec![lead])),
                "level 9|open cases for leads|case 1000-1-s1561ade0621c||",
            ),
        ],
        rows: &[
            "71 000003e8 0001 00x7 01, 01 01 00 02 014b 0174 0166 0173 01 0177 12 3a300000 01000000 0000 0000 10000000 0700 08 3a300000 00000000 00",
            "72 00000001 000003e8 00000007 4841 04x6, 01 0c 636f6e74696e7565643a2078",
            "73 000003e8 00000007 4841 03x6, 01 0101 01 02 00 00 2d 7b226174223a312c226279223a224b222c22616374223a227265736561746564222c2273656174223a2241227d",
            "74 000003e8 00000000, 01 04 00 00 00",
            "75 000003e8 00000007, 01 02 01 014b 01",
            "76 000003e8 0001 00x7 01, 01 0172 0d4173686120616e642042616c75 c8",
        ],
    }
}
