//! Registers on openraft. The arguments are this node and all nodes, named n1, n2 and so on.
//! Each change of the log is one synced line of a journal. The state machine is in memory, and starts from its last snapshot.
use openraft::error::{InstallSnapshotError, RPCError, RaftError, RemoteError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::*;
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::*;
use serde::{de::DeserializeOwned, Deserialize, Serialize};
use serde_json::{json, Value};
use std::sync::atomic::{AtomicU64, Ordering};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Write};
use std::sync::{Arc, Mutex};
use std::{fs, ops::RangeBounds};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Change {
    key: String,
    expected: Option<i64>,
    value: Option<i64>,
}
declare_raft_types!(pub Types: D = Change, R = bool, NodeId = u64, Node = EmptyNode, Entry = Entry<Types>,
    SnapshotData = Cursor<Vec<u8>>, AsyncRuntime = TokioRuntime);
type Stored<T> = Result<T, StorageError<u64>>;
type Meta = SnapshotMeta<u64, EmptyNode>;

#[derive(Serialize, Deserialize)]
enum Line {
    Vote(Vote<u64>),
    Committed(Option<LogId<u64>>),
    Append(Vec<Entry<Types>>),
    Truncate(u64),
    Purge(LogId<u64>),
}
struct Journal {
    file: fs::File,
    vote: Option<Vote<u64>>,
    committed: Option<LogId<u64>>,
    purged: Option<LogId<u64>>,
    entries: BTreeMap<u64, Entry<Types>>,
}
#[derive(Clone)]
struct Log(Arc<Mutex<Journal>>);

impl Journal {
    fn replay(&mut self, line: Line) {
        match line {
            Line::Vote(vote) => self.vote = Some(vote),
            Line::Committed(id) => self.committed = id,
            Line::Append(entries) => self.entries.extend(entries.into_iter().map(|entry| (entry.log_id.index, entry))),
            Line::Truncate(index) => drop(self.entries.split_off(&index)),
            Line::Purge(id) => (self.entries, self.purged) = (self.entries.split_off(&(id.index + 1)), Some(id)),
        }
    }
}

impl Log {
    fn open() -> Log {
        let file = fs::OpenOptions::new().create(true).append(true).open("/data/journal").unwrap();
        sync_folder();
        let mut journal = Journal { file, vote: None, committed: None, purged: None, entries: BTreeMap::new() };
        let mut intact = 0;
        for text in fs::read("/data/journal").unwrap().split_inclusive(|byte| *byte == b'\n') {
            let (Some(b'\n'), Ok(line)) = (text.last(), serde_json::from_slice(text)) else { break };
            journal.replay(line);
            intact += text.len() as u64;
        }
        journal.file.set_len(intact).unwrap();
        journal.file.sync_all().unwrap();
        Log(Arc::new(Mutex::new(journal)))
    }
    fn record(&self, line: Line) -> Stored<()> {
        let mut journal = self.0.lock().unwrap();
        journal.file.write_all((serde_json::to_string(&line).unwrap() + "\n").as_bytes()).unwrap();
        journal.file.sync_data().unwrap();
        journal.replay(line);
        Ok(())
    }
}

fn sync_folder() {
    fs::File::open("/data").unwrap().sync_all().unwrap();
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Stored<Vec<Entry<Types>>> {
        Ok(self.0.lock().unwrap().entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Log;
    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let journal = self.0.lock().unwrap();
        let last = journal.entries.values().next_back().map(|entry| entry.log_id);
        Ok(LogState { last_purged_log_id: journal.purged, last_log_id: last.or(journal.purged) })
    }
    async fn get_log_reader(&mut self) -> Log {
        self.clone()
    }
    async fn save_vote(&mut self, vote: &Vote<u64>) -> Stored<()> {
        eprintln!("vote {vote}");
        self.record(Line::Vote(*vote))
    }
    async fn read_vote(&mut self) -> Stored<Option<Vote<u64>>> {
        Ok(self.0.lock().unwrap().vote)
    }
    async fn save_committed(&mut self, id: Option<LogId<u64>>) -> Stored<()> {
        self.record(Line::Committed(id))
    }
    async fn read_committed(&mut self) -> Stored<Option<LogId<u64>>> {
        Ok(self.0.lock().unwrap().committed)
    }
    async fn append<I: IntoIterator<Item = Entry<Types>>>(
        &mut self,
        entries: I,
        done: LogFlushed<Types>,
    ) -> Stored<()> {
        self.record(Line::Append(entries.into_iter().collect()))?;
        done.log_io_completed(Ok(()));
        Ok(())
    }
    async fn truncate(&mut self, id: LogId<u64>) -> Stored<()> {
        eprintln!("truncate from {id}");
        self.record(Line::Truncate(id.index))
    }
    async fn purge(&mut self, id: LogId<u64>) -> Stored<()> {
        // openraft asks for this before the snapshot that replaces these entries is stored. A crash in between stops the node for good.
        while SAVED_INDEX.load(Ordering::SeqCst) < id.index && std::env::var("EARLY_PURGE").as_deref() != Ok("1") {
            tokio::time::sleep(std::time::Duration::from_millis(1)).await;
        }
        eprintln!("purge up to {id}");
        self.record(Line::Purge(id))
    }
}

#[derive(Default, Serialize, Deserialize)]
struct State {
    meta: Meta,
    cells: BTreeMap<String, (i64, u64)>,
}
#[derive(Clone, Default)]
struct Machine(Arc<Mutex<State>>);

/// The last entry that the stored snapshot covers.
static SAVED_INDEX: AtomicU64 = AtomicU64::new(0);

fn note_saved(state: &State) {
    SAVED_INDEX.store(state.meta.last_log_id.map_or(0, |id| id.index), Ordering::SeqCst);
}

fn save_snapshot(state: &State) -> Snapshot<Types> {
    let bytes = serde_json::to_vec(state).unwrap();
    let mut file = fs::File::create("/data/snapshot.new").unwrap();
    file.write_all(&bytes).unwrap();
    file.sync_all().unwrap();
    fs::rename("/data/snapshot.new", "/data/snapshot").unwrap();
    sync_folder();
    note_saved(state);
    Snapshot { meta: state.meta.clone(), snapshot: Box::new(Cursor::new(bytes)) }
}

impl RaftSnapshotBuilder<Types> for Machine {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        let mut state = self.0.lock().unwrap();
        state.meta.snapshot_id = format!("{:?}", state.meta.last_log_id);
        Ok(save_snapshot(&state))
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Machine;
    async fn applied_state(&mut self) -> Stored<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        let state = self.0.lock().unwrap();
        Ok((state.meta.last_log_id, state.meta.last_membership.clone()))
    }
    async fn apply<I: IntoIterator<Item = Entry<Types>>>(&mut self, entries: I) -> Stored<Vec<bool>> {
        let mut state = self.0.lock().unwrap();
        let apply = |entry: Entry<Types>| {
            state.meta.last_log_id = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Membership(members) => {
                    eprintln!("members at {}: {:?}", entry.log_id, members.get_joint_config());
                    state.meta.last_membership = StoredMembership::new(Some(entry.log_id), members)
                }
                EntryPayload::Normal(Change { key, expected, value }) => {
                    if expected.is_some() && expected != state.cells.get(&key).map(|cell| cell.0) {
                        return false;
                    }
                    match value {
                        Some(value) => state.cells.insert(key, (value, entry.log_id.index)),
                        None => state.cells.remove(&key),
                    };
                }
            }
            true
        };
        Ok(entries.into_iter().map(apply).collect())
    }
    async fn get_snapshot_builder(&mut self) -> Machine {
        self.clone()
    }
    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }
    async fn install_snapshot(&mut self, meta: &Meta, data: Box<Cursor<Vec<u8>>>) -> Stored<()> {
        eprintln!("install {meta}");
        let mut state = self.0.lock().unwrap();
        *state = serde_json::from_slice(data.get_ref()).unwrap();
        save_snapshot(&state);
        Ok(())
    }
    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        let Ok(bytes) = fs::read("/data/snapshot") else { return Ok(None) };
        let State { meta, .. } = serde_json::from_slice(&bytes).unwrap();
        Ok(Some(Snapshot { meta, snapshot: Box::new(Cursor::new(bytes)) }))
    }
}

/// Reads a request or a response of HTTP, and returns its first line and its body.
async fn receive(stream: &mut BufReader<TcpStream>) -> std::io::Result<(String, Vec<u8>)> {
    let (mut first, mut length) = (String::new(), 0);
    stream.read_line(&mut first).await?;
    loop {
        let mut header = String::new();
        if stream.read_line(&mut header).await? == 0 {
            return Err(std::io::ErrorKind::UnexpectedEof.into());
        } else if header == "\r\n" {
            break;
        } else if let Some(value) = header.to_ascii_lowercase().strip_prefix("content-length:") {
            length = value.trim().parse().unwrap();
        }
    }
    let mut body = vec![0; length];
    stream.read_exact(&mut body).await?;
    Ok((first, body))
}

async fn send(stream: &mut BufReader<TcpStream>, first: &str, body: String) -> std::io::Result<()> {
    let text = format!("{first}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(text.as_bytes()).await
}

struct Peer(u64, Option<BufReader<TcpStream>>);
type Remote<T, E = error::Infallible> = Result<T, RPCError<u64, EmptyNode, RaftError<u64, E>>>;

impl Peer {
    // A call that is canceled takes its connection with it.
    async fn exchange(&mut self, path: &str, body: String) -> std::io::Result<Vec<u8>> {
        let mut stream = match self.1.take() {
            Some(stream) => stream,
            None => BufReader::new(TcpStream::connect(format!("n{}:8080", self.0)).await?),
        };
        send(&mut stream, &format!("POST /{path} HTTP/1.1"), body).await?;
        let (_, answer) = receive(&mut stream).await?;
        self.1 = Some(stream);
        Ok(answer)
    }
    async fn call<T: DeserializeOwned, E: std::error::Error + DeserializeOwned>(
        &mut self,
        path: &str,
        body: String,
    ) -> Remote<T, E> {
        let answer = self.exchange(path, body).await.map_err(|error| Unreachable::new(&error))?;
        let result: Result<T, RaftError<u64, E>> = serde_json::from_slice(&answer).unwrap();
        result.map_err(|error| RemoteError::new(self.0, error).into())
    }
}

fn text(value: impl Serialize) -> String {
    serde_json::to_string(&value).unwrap()
}

impl RaftNetworkFactory<Types> for Peer {
    type Network = Peer;
    async fn new_client(&mut self, target: u64, _: &EmptyNode) -> Peer {
        Peer(target, None)
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Remote<AppendEntriesResponse<u64>> {
        self.call("append", text(request)).await
    }
    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Remote<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        self.call("install", text(request)).await
    }
    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Remote<VoteResponse<u64>> {
        self.call("vote", text(request)).await
    }
}

fn id(name: &str) -> u64 {
    name[1..].parse().unwrap()
}

async fn answer(
    raft: &Raft<Types>,
    machine: &Machine,
    first: &str,
    body: &[u8],
) -> Result<String, Box<dyn std::error::Error + Send + Sync>> {
    let words: Vec<&str> = first.split([' ', '/']).collect();
    let key = words[3].to_string();
    let leads = raft.metrics().borrow().state == ServerState::Leader;
    Ok(match (words[0], words[2]) {
        (_, "append") => text(raft.append_entries(serde_json::from_slice(body)?).await),
        (_, "install") => text(raft.install_snapshot(serde_json::from_slice(body)?).await),
        (_, "vote") => text(raft.vote(serde_json::from_slice(body)?).await),
        (_, "snapshot") => text(raft.trigger().snapshot().await?),
        (_, "status") => {
            let metrics = raft.metrics().borrow().clone();
            let members = metrics.membership_config.membership().get_joint_config();
            text(
                json!({ "leads": leads, "term": metrics.current_term, "last": metrics.last_log_index, "applied": metrics.last_applied.map_or(0, |id| id.index), "members": members }),
            )
        }
        _ if !leads => return Err("not the leader".into()),
        (_, "leave") => {
            text(raft.change_membership(ChangeMembers::RemoveVoters([id(&key)].into()), false).await?.log_id)
        }
        (_, "join") => {
            raft.add_learner(id(&key), EmptyNode {}, true).await?;
            text(raft.change_membership(ChangeMembers::AddVoterIds([id(&key)].into()), false).await?.log_id)
        }
        ("GET", _) => {
            raft.ensure_linearizable().await?;
            text(machine.0.lock().unwrap().cells.get(&key).map(|cell| json!({ "value": cell.0, "version": cell.1 })))
        }
        _ => {
            let input: Value = serde_json::from_slice(body).unwrap_or_default();
            let change = Change { key, expected: input[0].as_i64(), value: input[1].as_i64().or(input.as_i64()) };
            text(raft.client_write(change).await?.data)
        }
    })
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let names: Vec<String> = std::env::args().skip(1).collect();
    let config = Config {
        // This is also the timeout of a call that appends, so it must exceed a round trip on slow links.
        heartbeat_interval: 450,
        election_timeout_min: 500,
        election_timeout_max: 1000,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(20),
        max_in_snapshot_log_to_keep: 0,
        ..Default::default()
    };
    let machine = Machine::default();
    if let Ok(bytes) = fs::read("/data/snapshot") {
        *machine.0.lock().unwrap() = serde_json::from_slice(&bytes).unwrap();
        note_saved(&machine.0.lock().unwrap());
    }
    let raft =
        Raft::new(id(&names[0]), Arc::new(config.validate().unwrap()), Peer(0, None), Log::open(), machine.clone())
            .await
            .unwrap();
    let listener = TcpListener::bind("0.0.0.0:8080").await.unwrap();
    // It is refused once the node has a vote or a log.
    let _ = raft.initialize(names[1..].iter().map(|name| id(name)).collect::<BTreeSet<_>>()).await;
    loop {
        let Ok((stream, _)) = listener.accept().await else { continue };
        let (raft, machine, mut stream) = (raft.clone(), machine.clone(), BufReader::new(stream));
        tokio::spawn(async move {
            while let Ok((first, body)) = receive(&mut stream).await {
                let (status, body) =
                    match answer(&raft, &machine, &first, &body).await.map_err(|error| error.to_string()) {
                        Ok(body) => ("200 OK", body),
                        Err(error) if error == "not the leader" => ("421 Misdirected", text(error)),
                        Err(error) => ("500 Error", text(error)),
                    };
                if send(&mut stream, &format!("HTTP/1.1 {status}"), body).await.is_err() {
                    break;
                }
            }
        });
    }
}
