//! `parikshactl programme certificates`: the rule for certificates of completion, who has one, and their withdrawal.

use std::path::PathBuf;

use ops_api::programmes::certificates::{
    CertificateRule, CertificateWithdrawal, Certificates, ExportCertificates, GetCertificates,
    PreviewCertificateRule, RoundCondition, SetCertificateRule, WithdrawCertificates,
};
use ops_api::{
    outline::programmes::{completed, conditions},
    words,
};
use protocol::ids::CandidateId;

use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    mark::marks,
    outline,
    output::{Output, table},
    prepare::release::summary,
};

#[derive(Debug, clap::Subcommand)]
pub(crate) enum CertificatesCommand {
    /// Shows the rule, how many have a certificate in each district, and who no longer meets the rule
    Show {
        /// The programme's short name
        programme: String,
    },
    /// Sets who gets a certificate, with a second officer. Once one is issued, its title and hours stay
    #[command(group = clap::ArgGroup::new("conditions").required(true).multiple(true))]
    Rule {
        /// The programme's short name
        programme: String,
        /// What people have completed, as the certificate prints it
        #[arg(long)]
        title: String,
        /// How many hours that took
        #[arg(long)]
        hours: u16,
        /// A round that people must have sat. It need not be planned yet
        #[arg(long, value_name = "ROUND", group = "conditions")]
        sat: Vec<u16>,
        /// A round and the percentage that people need in it or in a repeat of it, such as 2=70
        #[arg(long, value_name = "ROUND=PERCENT", value_parser = percent_in_round, group = "conditions")]
        at_least: Vec<RoundCondition>,
        /// Only show how many people meet the rule now
        #[arg(long)]
        dry_run: bool,
    },
    /// Lists everybody who has a certificate, with its number
    Export {
        /// The programme's short name
        programme: String,
        /// A new .csv or .xlsx file. Without it, CSV goes to stdout
        #[arg(long, short)]
        out: Option<PathBuf>,
    },
    /// Withdraws the certificates of people who no longer meet the rule. Only a manager can
    Withdraw {
        /// The programme's short name
        programme: String,
        /// Their candidate numbers, as `show` lists them
        #[arg(required = true)]
        candidates: Vec<CandidateId>,
    },
}

fn percent_in_round(text: &str) -> Result<RoundCondition, &'static str> {
    let parse = || {
        let (round, percent) = text.trim_end_matches('%').split_once('=')?;
        let (round, percent) = (round.parse().ok()?, Some(percent.parse().ok()?));
        Some(RoundCondition { round, percent })
    };
    parse().ok_or("give a round's number and a whole percentage, such as 2=70")
}

pub(crate) async fn run(
    command: CertificatesCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        CertificatesCommand::Show { programme } => {
            output.show(&client.call(GetCertificates { programme }).await?, overview)
        }
        CertificatesCommand::Rule {
            programme,
            title,
            hours,
            sat,
            at_least,
            dry_run,
        } => {
            let sat = sat
                .into_iter()
                .map(|round| RoundCondition { round, percent: None });
            let conditions = sat.chain(at_least).collect();
            let body = CertificateRule {
                title,
                hours,
                conditions,
            };
            let approver = Approver::new(client, output).dry_run(dry_run);
            let preview = PreviewCertificateRule {
                programme: programme.clone(),
                body: body.clone(),
            };
            if approver.review(preview, "Approve this rule?").await?.is_none() {
                return Ok(());
            }
            output.show(
                &approver.approve(SetCertificateRule { programme, body }).await?,
                summary,
            )
        }
        CertificatesCommand::Export { programme, out } => {
            marks::save(ExportCertificates { programme }, out.as_deref(), client, output).await
        }
        CertificatesCommand::Withdraw {
            programme,
            candidates,
        } => {
            let body = CertificateWithdrawal { candidates };
            output.show(
                &client.call(WithdrawCertificates { programme, body }).await?,
                |all| {
                    format!(
                        "Done. Valid certificates: {}. Withdrawn: {}.",
                        all.valid, all.withdrawn
                    )
                },
            )
        }
    }
}

fn overview(all: &Certificates) -> String {
    let Some(rule) = &all.rule else {
        return "There is no rule. Officers set one with: parikshactl programme certificates rule".into();
    };
    let districts = all
        .districts
        .iter()
        .map(|one| (one.district.as_str(), one.counts));
    let rows = districts.chain([("all", all.counts)]).map(|(name, counts)| {
        let counts = [counts.people, counts.valid, counts.withdrawn].map(|count| count.to_string());
        [name.to_owned()].into_iter().chain(counts).collect()
    });
    let mut parts = vec![
        outline::line(&words![completed(rule), ", for everybody who", conditions(rule)]),
        table(&["district", "people", "valid", "withdrawn"], rows),
    ];
    parts.extend((!all.is_current).then(|| "New marks are being checked.".to_owned()));
    if !all.unearned.is_empty() {
        parts.push(format!(
            "No longer meeting the rule: {}. Their certificates are valid until a manager runs: parikshactl programme certificates withdraw",
            all.counts.unearned
        ));
        let rows = all.unearned.iter();
        let rows = rows.map(|one| {
            vec![
                one.candidate.to_string(),
                one.id.clone(),
                one.name.clone(),
                one.district.clone(),
            ]
        });
        parts.push(table(&["candidate", "ID", "name", "district"], rows));
    }
    parts.join("\n\n")
}
