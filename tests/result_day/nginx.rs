//! nginx as one process, which serves the bodies of one recorded visit as static files.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use anyhow::{Context, Result, ensure};
use tests::{cluster::until, cores::Cores, portal::Portal};

use crate::visit::Visit;

/// Killed when it is dropped.
pub(crate) struct Nginx(Child);

/// Such as `nginx/1.22.1`.
pub(crate) fn version(program: &Path) -> Result<String> {
    let said = Command::new(program).arg("-v").output();
    let said = said.with_context(|| {
        format!(
            "{} cannot be started; `tests/run portal` brings it",
            program.display()
        )
    })?;
    let text = String::from_utf8_lossy(&said.stderr);
    ensure!(said.status.success(), "{text}");
    Ok(text.trim().trim_start_matches("nginx version: ").to_owned())
}

impl Nginx {
    /// It listens on the portal's spare address, and has its files beside the portal's.
    pub(crate) async fn start(
        (program, cores): (&Path, Cores),
        portal: &Portal,
        (certificate, key): (&str, &str),
        visit: &Visit,
    ) -> Result<Self> {
        let (folder, address) = (PathBuf::from(portal.path("nginx")), portal.spare_address());
        for fetch in &visit.fetches {
            let name = if fetch.path == "/" {
                "/index.html"
            } else {
                &fetch.path
            };
            let file = folder.join(format!("site{name}"));
            fs::create_dir_all(file.parent().context("a file has a folder")?)?;
            fs::write(file, fetch.answer.body())?;
        }
        let settings = format!(
            "daemon off; master_process off; pid nginx.pid; error_log stderr;
            events {{ worker_connections 1000; }}
            http {{
                access_log off; open_file_cache max=100;
                client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
                server {{
                    listen {address} ssl backlog=4096; root site;
                    ssl_certificate \"{certificate}\"; ssl_certificate_key \"{key}\";
                    ssl_protocols TLSv1.3; ssl_session_cache off; ssl_session_tickets off;
                }}
            }}"
        );
        fs::write(folder.join("nginx.conf"), settings)?;
        let mut command = cores.server_command(program);
        command
            .arg("-p")
            .arg(&folder)
            .args(["-c", "nginx.conf"])
            .stdin(Stdio::null());
        let nginx = Self(command.spawn()?);
        until("nginx listens", async || {
            Ok(tokio::net::TcpStream::connect(address).await?)
        })
        .await?;
        Ok(nginx)
    }

    pub(crate) fn process_id(&self) -> u32 {
        self.0.id()
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        // Both fail only if it is gone already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
