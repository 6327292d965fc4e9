//! Reads every frame back from a coordinator's disk: each log is an unbroken chain, and each answer is in the logs exactly once.

use anyhow::{Context, Result, ensure};
use bytes::{Buf, BytesMut};
use protocol::{
    frame::Frame,
    ids::OptionId,
    record::{Event, Record},
    response::Response,
    watermark::{Continuity, Watermark},
};

use super::ledger::{Findings, Ledger};
use crate::{
    centre::{Centre, LogRow},
    model::Model,
    report::{Metrics, figures},
};

/// Not the one that the exports come from, nor the one that is replaced.
const COORDINATOR: u16 = 2;

/// `expected` answers were acknowledged.
pub(crate) async fn judge(centre: &Centre, model: Model, expected: u64) -> Result<Metrics> {
    let (mut ledger, mut frames) = (Ledger::new(model, expected), 0);
    for log in centre.logs(COORDINATOR).await? {
        frames += read(centre, &log, |record| tick_off(&mut ledger, &record)).await?;
    }
    let Findings { lost, twice, altered } = ledger.balance()?;
    Ok(figures([
        ("found", expected - lost),
        ("frames", frames),
        ("lost", lost),
        ("twice", twice),
        ("altered", altered),
    ]))
}

/// Shows that the oracle can fail: reads a log again, but drops one answer, repeats one and alters one.
pub(crate) async fn control(centre: &Centre, model: Model) -> Result<()> {
    let logs = centre.logs(COORDINATOR).await?;
    let log = logs
        .iter()
        .min_by_key(|log| log.answered)
        .context("there is no log")?;
    let (mut ledger, mut answers) = (Ledger::new(model, log.answered), 0);
    let spoil = |mut record: Record| {
        if let Event::Answered { response, .. } = &mut record.event {
            answers += 1;
            match answers {
                1 => return,
                2 => tick_off(&mut ledger, &record),
                3 => *response = Some(Response::Choice(OptionId(5))),
                _ => {}
            }
        }
        tick_off(&mut ledger, &record);
    };
    read(centre, log, spoil).await?;
    // The original of the altered one is lost too.
    let planted = Findings {
        lost: 2,
        twice: 1,
        altered: 1,
    };
    ensure!(
        ledger.findings == planted && ledger.balance().is_err(),
        "the control planted {planted:?}, and the oracle has {:?}",
        ledger.findings
    );
    Ok(())
}

fn tick_off(ledger: &mut Ledger, record: &Record) {
    if let Event::Answered {
        item,
        seq,
        response,
        late,
        ..
    } = &record.event
    {
        ledger.found(record.attempt.candidate, seq.0, |given| {
            given.item == *item && given.response() == *response && !late
        });
    }
}

/// Returns the number of frames.
async fn read(centre: &Centre, log: &LogRow, mut visit: impl FnMut(Record)) -> Result<u64> {
    let mut response = centre
        .get(
            COORDINATOR,
            &format!("logs/{}/frames?to={}", log.log, log.sequence),
        )
        .await?;
    let (mut buffer, mut head, mut frames) = (BytesMut::new(), Watermark::default(), 0);
    while let Some(chunk) = response.chunk().await? {
        buffer.extend_from_slice(&chunk);
        while let Some((length, rest)) = buffer.split_first_chunk()
            && rest.len() >= u32::from_be_bytes(*length) as usize
        {
            let length = buffer.get_u32() as usize;
            let frame = Frame::parse(buffer.split_to(length).freeze())?;
            ensure!(
                head.continuity(&frame) == Continuity::Next,
                "log {} breaks after {}",
                log.log,
                head.sequence
            );
            frame.visit(|_, record| record.into_iter().for_each(&mut visit));
            head = Watermark::after(&frame);
            frames += 1;
        }
    }
    ensure!(
        head.hash.to_string() == log.hash,
        "log {} ends early, at {}",
        log.log,
        head.sequence
    );
    Ok(frames)
}
