//! The exchange with pitchpole, which you need not change: requests come from standard input, and
//! responses go to standard output. Write logs to standard error.
mod calls;

use calls::Connection;
use serde_json::{json, Value};
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{channel, Receiver};
use std::sync::Arc;
use std::time::Duration;

/// One operation or hook.
pub struct Request<'a> {
    pub action: &'a str,
    pub key: &'a str,
    pub input: &'a Value,
    /// The whole message. Some contracts want its `text` stored in place of `input`.
    pub message: &'a Value,
    /// The `name:port` of every node.
    pub addresses: &'a Value,
    /// A watch has none.
    pub timeout: Option<Duration>,
    closed: &'a AtomicBool,
}

#[allow(dead_code)]
impl Request<'_> {
    /// Hands over the events that a watch has received.
    pub fn emit(&self, events: Value) {
        println!("{}", json!({ "id": self.message["id"], "type": "events", "output": events }));
    }

    /// Whether a watch should return.
    pub fn is_closed(&self) -> bool {
        self.closed.load(Ordering::Relaxed)
    }
}

pub enum Error {
    /// The request has had no effect, and never will.
    Definite(String),
    /// It may have taken effect, or may still do so. `?` turns any other error into this one.
    Unknown(String),
    /// An answer that suggests a mistake in this program, such as HTTP 404.
    Unexpected(String),
}

impl<E: std::error::Error> From<E> for Error {
    fn from(error: E) -> Self {
        Error::Unknown(error.to_string())
    }
}

/// A client has one connection to one node, and performs one request at a time.
fn serve(open: Value, messages: Receiver<Value>, closed: Arc<AtomicBool>) {
    let mut connection = None;
    for message in messages {
        let request = Request {
            action: message["action"].as_str().unwrap_or_default(),
            key: message["key"].as_str().unwrap_or_default(),
            input: &message["input"],
            message: &message,
            addresses: &open["addresses"],
            timeout: message["timeoutMs"].as_u64().map(Duration::from_millis),
            closed: &closed,
        };
        let mut response = call(&mut connection, &request);
        response["id"] = message["id"].clone();
        println!("{response}");
    }
}

fn call(connection: &mut Option<Connection>, request: &Request) -> Value {
    let connection = match connection {
        Some(open) => open,
        None => {
            let node = request.message["node"].as_str().unwrap_or_default();
            let address = request.addresses[node].as_str().unwrap_or_default();
            match Connection::open(address, request.timeout.unwrap_or(Duration::from_secs(5))) {
                Ok(open) => connection.insert(open),
                Err(Error::Definite(error) | Error::Unknown(error) | Error::Unexpected(error)) => {
                    return json!({ "type": "fail", "error": error, "kind": "unreachable" })
                }
            }
        }
    };
    match connection.perform(request) {
        Ok(output) => json!({ "type": "ok", "output": output }),
        Err(Error::Definite(error)) => json!({ "type": "fail", "error": error }),
        Err(Error::Unknown(error)) => json!({ "type": "info", "error": error }),
        Err(Error::Unexpected(error)) => json!({ "type": "info", "error": error, "kind": "bad-request" }),
    }
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    // A panic in one client must end the program, and not look like a node that does not answer.
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        report(panic);
        std::process::exit(101);
    }));
    let mut clients = HashMap::new();
    for line in std::io::stdin().lines() {
        let message: Value = serde_json::from_str(&line?)?;
        let client = message["client"].as_u64();
        match message["type"].as_str() {
            Some("open") => {
                let (sender, receiver) = channel();
                let closed = Arc::new(AtomicBool::new(false));
                clients.insert(client, (sender, closed.clone()));
                std::thread::spawn(move || serve(message, receiver, closed));
            }
            Some("invoke") => clients[&client].0.send(message)?,
            Some("close") => {
                if let Some((_, closed)) = clients.remove(&client) {
                    closed.store(true, Ordering::Relaxed);
                }
            }
            _ => {}
        }
    }
    Ok(())
}
