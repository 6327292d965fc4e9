//! Real nginx, with the guide's configuration, in front of the console, the API and an exam server. nginx connects from
//! 127.0.0.1, which the servers trust. Other addresses of 127.0.0.0/8 stand for different clients.

use std::{fs, net::IpAddr, process::Stdio};

use anyhow::{Context, Result, ensure};
use reqwest::{Client, RequestBuilder, StatusCode, header};
use serde_json::json;
use tests::{binary::workspace, cluster::until};
use tokio::process::{Child, Command};

use super::{
    guide::{Desk, Port, block_lines},
    set_up::IDENTITY,
};

const PASSWORD: &str = "seven lamps in a monsoon";

/// One way in: through nginx under a host name, or straight to the server's port.
struct Door {
    url: String,
    host: &'static str,
}

/// Returns a client whose connections come from 127.0.0.`last`.
pub(super) fn client(last: u8) -> Result<Client> {
    let builder = Client::builder()
        .no_proxy()
        .tls_certs_only([])
        .tls_danger_accept_invalid_certs(true);
    let builder = builder.redirect(reqwest::redirect::Policy::none());
    Ok(builder.local_address(IpAddr::from([127, 0, 0, last])).build()?)
}

impl Door {
    fn new(desk: &Desk, port: Port, host: &'static str) -> Self {
        Self {
            url: format!("https://{}", desk.address(port)),
            host,
        }
    }

    /// Begins a request of the client `from`, which claims to be the client `forged`.
    fn post(&self, path: &str, (from, forged): (u8, u8)) -> Result<RequestBuilder> {
        let request = client(from)?
            .post(format!("{}{path}", self.url))
            .header(header::HOST, self.host);
        Ok(request.header("x-forwarded-for", format!("127.0.0.{forged}")))
    }

    async fn console(&self, who: (u8, u8), password: &str) -> Result<StatusCode> {
        let request = self.post("/sign-in", who)?.header("pariksha-console", "form");
        let field = |name, value| {
            format!("--part\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
        };
        let form = format!(
            "{}{}--part--\r\n",
            field("account", "trainer"),
            field("password", password)
        );
        let request = request.header(header::CONTENT_TYPE, "multipart/form-data; boundary=part");
        Ok(request.body(form).send().await?.status())
    }

    async fn api(&self, who: (u8, u8)) -> Result<StatusCode> {
        let request = self.post("/api/v1/accounts/trainer/sign-in", who)?;
        Ok(request
            .json(&json!({ "password": PASSWORD }))
            .send()
            .await?
            .status())
    }

    async fn wrong_code(&self, who: (u8, u8)) -> Result<StatusCode> {
        let form = json!({ "candidate": 1, "access_code": "a typo" });
        Ok(self
            .post("/api/v1/sign-in", who)?
            .json(&form)
            .send()
            .await?
            .status())
    }
}

async fn start_nginx(desk: &Desk) -> Result<Child> {
    let unpacked = workspace().join("target/nginx/usr/sbin/nginx");
    let program = std::env::var_os("PARIKSHA_NGINX").unwrap_or_else(|| unpacked.into());
    let folder = desk.path("logs");
    let mut site = block_lines(&workspace().join("docs/operating/automate.md"), &["nginx"])?.join("\n");
    let identity = desk.path(IDENTITY).display().to_string();
    let down = desk.address(Port::OtherPortal);
    for (example, own) in [
        ("listen 443", format!("listen {}", desk.address(Port::Nginx))),
        (
            "192.0.2.1:750[01]",
            format!("({}|{})", desk.address(Port::Console), desk.address(Port::Api)),
        ),
        ("192.0.2.2:750[01]", "second".to_owned()),
        ("192.0.2.3:750[01]", "third".to_owned()),
        // These two machines are down, so nginx has to try the next.
        ("192.0.2.2:7501", down.clone()),
        ("192.0.2.3:7501", down.clone()),
        ("192.0.2.2:7500", down.clone()),
        ("192.0.2.3:7500", down),
        ("192.0.2.1:7501", desk.address(Port::Console)),
        ("192.0.2.1:7500", desk.address(Port::Api)),
        ("192.0.2.11:443", desk.address(Port::ExamPage)),
        ("/etc/nginx/chain.pem", format!("{identity}/https.crt")),
        ("/etc/nginx/key.pem", format!("{identity}/https.key")),
        (
            "/etc/nginx/pariksha-ca.crt",
            desk.path("etc/nginx/pariksha-ca.crt").display().to_string(),
        ),
    ] {
        ensure!(
            site.contains(example),
            "the guide's configuration lacks {example}"
        );
        site = site.replace(example, &own);
    }
    ensure!(!site.contains("192.0.2."), "an example's address is left: {site}");
    let whole = format!(
        "daemon off; master_process off; pid nginx.pid; error_log stderr; events {{}}
        http {{
            access_log off;
            client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
            {site}
        }}"
    );
    fs::write(folder.join("nginx.conf"), whole)?;
    let mut command = Command::new(program);
    command.arg("-p").arg(&folder).args(["-c", "nginx.conf"]);
    let nginx = command
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .spawn()
        .context("nginx cannot be started; `tests/run system` unpacks it")?;
    until("nginx listens", async || {
        Ok(tokio::net::TcpStream::connect(desk.address(Port::Nginx)).await?)
    })
    .await?;
    Ok(nginx)
}

pub(super) async fn keeps_clients_apart(desk: &Desk) -> Result<()> {
    let _nginx = start_nginx(desk).await?;
    at_the_console(desk).await?;
    at_the_exam_server(desk).await
}

async fn at_the_console(desk: &Desk) -> Result<()> {
    let [console, api] =
        ["console.example.org", "api.example.org"].map(|host| Door::new(desk, Port::Nginx, host));
    let outside = Door::new(desk, Port::Console, "localhost");
    desk.json("parikshactl account add trainer --examiner").await?;
    let invited = desk.json("parikshactl account invitation trainer").await?;
    let activation = json!({ "invitation": invited["code"], "password": PASSWORD });
    let activate = api.post("/api/v1/accounts/trainer/activate", (9, 9))?;
    activate.json(&activation).send().await?.error_for_status()?;

    // Client 2 comes through nginx and client 4 past it. Both claim to be client 3, who is the trainer.
    for (door, from) in [(&console, 2), (&outside, 4)] {
        for _ in 0..5 {
            assert_eq!(door.console((from, 3), "a typo").await?, StatusCode::UNAUTHORIZED);
        }
        assert_eq!(
            door.console((from, 5), PASSWORD).await?,
            StatusCode::TOO_MANY_REQUESTS
        );
    }
    assert_eq!(api.api((2, 5)).await?, StatusCode::TOO_MANY_REQUESTS);
    assert_eq!(console.console((3, 2), PASSWORD).await?, StatusCode::OK);
    assert_eq!(api.api((3, 2)).await?, StatusCode::OK);

    let log = desk
        .json("parikshactl audit list --by unknown")
        .await?
        .to_string();
    let is_named = [1, 2, 3, 4, 5].map(|last| log.contains(&format!("unknown at 127.0.0.{last}")));
    assert_eq!(is_named, [false, true, false, true, false], "{log}");
    Ok(())
}

/// This exam server allows each address one wrong code a minute.
async fn at_the_exam_server(desk: &Desk) -> Result<()> {
    let page = Door::new(desk, Port::Nginx, "mumbai-1.exam.example.org");
    let outside = Door::new(desk, Port::ExamPage, "localhost");
    for (door, from) in [(&page, 2), (&outside, 4)] {
        assert_eq!(door.wrong_code((from, 3)).await?, StatusCode::UNAUTHORIZED);
        assert_eq!(door.wrong_code((from, 5)).await?, StatusCode::TOO_MANY_REQUESTS);
    }
    assert_eq!(page.wrong_code((3, 2)).await?, StatusCode::UNAUTHORIZED);
    Ok(())
}
