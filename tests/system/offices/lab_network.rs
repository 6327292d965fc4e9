//! `pariksha serve` while the lab's network fails, its address changes, its children hang, and browsers forget their warning.

use std::{collections::BTreeMap, fs, process::Stdio};

use anyhow::{Result, ensure};
use protocol::{ids::ItemNo, record::Event, response::Response};
use rustix::process::Signal;
use tests::{
    binary::workspace,
    cluster::{Cluster, until},
    crowd::patient_http,
    oracle,
};

use super::{
    lab::{Lab, Machine},
    serve::{Class, code, cut_power, get, plain_http_leads_to_https, printed, reaches, serve, signal_child},
};
use crate::browser;

const FIRST: &str = "192.168.1.20";
const SECOND: &str = "192.168.1.31";

async fn lab_around(test: &str) -> Result<Option<Lab>> {
    Lab::around(&format!("offices::lab_network::{test}")).await
}

async fn pc_in(lab: &Lab) -> Result<Machine> {
    let pc = lab.in_office("pc", "lab", "192.168.1.20/24").await?;
    lab.sh("ip link set lab address 02:00:00:00:00:01; ip address add 192.168.1.1/24 dev lab")
        .await?;
    Ok(pc)
}

async fn has_in_file(pc: &Machine, file: &str, words: &str) -> Result<()> {
    until(words, async || {
        let text = fs::read_to_string(pc.data.join(file))?;
        ensure!(text.contains(words), "{text}");
        Ok(())
    })
    .await
}

/// Gives the chains of the exam page and the console, which GnuTLS must accept with the offered certificate.
async fn chains(lab: &Lab, address: &str) -> Result<String> {
    let offered = get(&patient_http("")?, &format!("http://{address}/pariksha.crt")).await?;
    fs::write(lab.folder.path().join("ca.crt"), offered)?;
    lab.sh(&format!(
        "cd {}; for port in 443 7501; do gnutls-cli --x509cafile ca.crt --save-cert chain.pem -p $port {address} >&2; cat chain.pem; done",
        lab.folder.path().display()
    ))
    .await
}

/// Runs one part of `lab_network.mjs` in the network of the process `host`.
async fn in_browser(lab: &Lab, host: &str, arguments: &[&str]) -> Result<()> {
    let ran = tokio::process::Command::new("nsenter")
        .args([
            "--target",
            host,
            "--net",
            "node",
            "--test-reporter=spec",
            "lab_network.mjs",
        ])
        .args(arguments)
        .current_dir(workspace().join("tests/browser/invigilator"))
        .env("HOME", lab.folder.path())
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .status();
    ensure!(ran.await?.success(), "lab_network.mjs {arguments:?} failed");
    Ok(())
}

#[tokio::test]
async fn an_address_that_comes_back_has_its_certificates_and_its_locks() -> Result<()> {
    let Some(lab) = lab_around("an_address_that_comes_back_has_its_certificates_and_its_locks").await? else {
        return Ok(());
    };
    let mut pc = pc_in(&lab).await?;
    serve(&mut pc, "").await?;
    let browser = plain_http_leads_to_https(&pc).await?;
    let before = chains(&lab, FIRST).await?;
    ensure!(before.matches("BEGIN CERTIFICATE").count() == 6, "{before}");
    let class = Class::prepare(&pc, browser.clone()).await?;
    for number in [1, 2] {
        class.begin(FIRST, number).await?;
    }
    has_in_file(&pc, "network.toml", "sitting").await?;

    // The Wi-Fi has an address in the same network, and a lower one than the cable's new lease.
    lab.plug(&pc, "wifi", "192.168.1.5/24 metric 600").await?;
    pc.renumber("lab", "192.168.1.31/24").await?;
    printed(&pc, &format!("CHANGED from {FIRST} to {SECOND}")).await?;
    reaches(&browser, SECOND).await?;
    has_in_file(
        &pc,
        "node/origins.json",
        &format!(r#""current":"https://{SECOND}""#),
    )
    .await?;
    class.sign_in(SECOND, 2).await?.take_over(class.sitting).await?;

    // After a power cut, the PC is up before the switch.
    cut_power(&mut pc).await?;
    pc.sh("ip -4 address flush dev lab").await?;
    pc.launch(&format!("serve --data {}", pc.data.display())).await?;
    printed(&pc, &format!("card lab has lost {SECOND}")).await?;
    pc.add_address("lab", "192.168.1.20/24").await?;
    printed(&pc, &format!("CHANGED from {SECOND} to {FIRST}")).await?;
    reaches(&browser, FIRST).await?;
    ensure!(chains(&lab, FIRST).await? == before, "browsers would warn again");
    has_in_file(
        &pc,
        "node/origins.json",
        &format!(r#""current":"https://{FIRST}""#),
    )
    .await?;
    let stranger = class.sign_in(FIRST, 1).await?.take_over(class.sitting).await;
    ensure!(stranger.is_err_and(|why| why.slug() == "unlock-needed"));
    class.sign_in(FIRST, 2).await?.take_over(class.sitting).await?;
    Ok(())
}

#[tokio::test]
async fn serve_tells_the_truth_about_its_address_and_restarts_what_hangs() -> Result<()> {
    let Some(lab) = Lab::open().await? else {
        return Ok(());
    };
    let mut pc = lab.machine("pc").await?;
    // The kernel reports a lost carrier up to a second late.
    pc.sh("mount -t sysfs sysfs /sys; ip link add name br-5e1f up type bridge; ip link add name unplugged up master br-5e1f type veth
           ip address add 172.18.0.1/16 dev br-5e1f
           for try in $(seq 600); do grep -q down /sys/class/net/br-5e1f/operstate && break; sleep 0.1; done")
        .await?;
    pc.launch(&format!("serve --data {}", pc.data.display())).await?;
    printed(&pc, "This PC is in no network").await?;

    lab.plug(&pc, "lab", "100.64.7.20/24").await?;
    let said = serve(&mut pc, "").await?;
    ensure!(
        said.contains("cannot end the warning") && !said.contains("fingerprint") && !said.contains("NAT"),
        "{said}"
    );

    pc.renumber("lab", "10.0.2.15/24").await?;
    pc.sh("ip route add default via 10.0.2.2").await?;
    let said = serve(&mut pc, "").await?;
    ensure!(
        said.contains("Bridged Adapter") && said.contains("fingerprint"),
        "{said}"
    );

    signal_child(&pc, "node", Signal::STOP)?;
    signal_child(&pc, "coordinator", Signal::STOP)?;
    for title in ["exam server", "main server"] {
        printed(&pc, &format!("The {title} hangs")).await?;
    }
    pc.says(
        &format!("as-node status --json --data {}/node", pc.data.display()),
        &[super::LINKED],
    )
    .await?;
    Ok(())
}

#[tokio::test]
async fn browser_saves_through_a_dropped_link_and_a_forgotten_warning() -> Result<()> {
    if !browser::is_ready() {
        return Ok(());
    }
    let Some(lab) = lab_around("browser_saves_through_a_dropped_link_and_a_forgotten_warning").await? else {
        return Ok(());
    };
    let mut pc = pc_in(&lab).await?;
    lab.plug(&pc, "wifi", "10.0.0.7/24").await?;
    pc.sh("ip route add default via 10.0.0.1 metric 600").await?;
    serve(&mut pc, "").await?;
    let class = Class::prepare(&pc, plain_http_leads_to_https(&pc).await?).await?;
    let (own, url) = (std::process::id().to_string(), format!("https://{FIRST}"));
    in_browser(&lab, &own, &["sits", &url, &code(1), pc.pid()]).await?;
    let said = printed(&pc, "This PC has 192.168.1.20 again").await?;
    println!("{said}");
    ensure!(
        said.contains("--address 10.0.0.7")
            && said.matches("Starting at").count() == 1
            && !said.contains("hangs")
    );
    let stranger = class.sign_in(FIRST, 1).await?.take_over(class.sitting).await;
    ensure!(stranger.is_err_and(|why| why.slug() == "unlock-needed"));
    let given: BTreeMap<ItemNo, Option<Response>> =
        serde_json::from_slice(&fs::read(lab.folder.path().join("given.json"))?)?;
    until("the main server has every answer", async || {
        let logs = oracle::central_logs(&Cluster::served_in(&pc.data)).await?;
        let mut arrived = BTreeMap::new();
        for record in logs.values().flat_map(|log| log.records.values()) {
            if let Event::Answered { item, response, .. } = &record.event {
                arrived.insert(*item, response.clone());
            }
        }
        ensure!(arrived == given && given.len() == 6, "{arrived:?} of {given:?}");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn browser_that_trusts_a_ca_of_0_6_0_gets_no_warning() -> Result<()> {
    let Some(archive) = fixtures::shared("released/6e238e8/one-pc.tar.zst").filter(|_| browser::is_ready())
    else {
        return Ok(());
    };
    let Some(lab) = lab_around("browser_that_trusts_a_ca_of_0_6_0_gets_no_warning").await? else {
        return Ok(());
    };
    let mut pc = pc_in(&lab).await?;
    lab.sh(&format!(
        "cd {}; tar --zstd --no-same-owner -xf {}; sed '1,/END CERTIFICATE/d' pc/coordinator/identity/console.crt > old.crt
         mkdir -p .pki/nssdb; certutil -d sql:.pki/nssdb -N --empty-password; certutil -d sql:.pki/nssdb -A -t C,, -n old -i old.crt",
        lab.folder.path().display(),
        archive.display()
    ))
    .await?;
    // The first start shows the certificates that 0.6.0 issued, and the second shows new ones of the same CA.
    for (address, flags) in [("127.0.0.1", ""), (FIRST, "--address 192.168.1.20")] {
        serve(&mut pc, flags).await?;
        let [exam, console] = [24100, 24101].map(|port| format!("https://{address}:{port}"));
        in_browser(&lab, pc.pid(), &["trusts", &exam, &console]).await?;
    }
    let landing = get(&patient_http("")?, &format!("http://{FIRST}:24100")).await?;
    ensure!(
        landing.contains("Do not install it on Android") && !landing.contains("no site on the internet"),
        "{landing}"
    );
    Ok(())
}
