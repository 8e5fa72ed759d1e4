/**
 * Stands in for everything outside the run. The agent joins the run's bridge, becomes the containers' name server, and passes their
 * connections to stubs on to the controller, so no container needs a route to the host. The interface disappears with the agent.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { execa } from 'execa';
import { enginePid } from './calls/capture.ts';
import type { AgentEvent, OutsideRequest, Relayed } from './protocol.ts';

export interface Relay {
  /** Takes what the controller sends on a connection. */
  send(relayed: Relayed): void;
  listen(on: Pick<OutsideRequest, 'address' | 'ports'>): Promise<void>;
}

export async function startOutside(
  { bridge, address, hosts, ports }: OutsideRequest,
  emit: (event: AgentEvent) => void,
): Promise<Relay> {
  // Network managers leave an interface alone if its name starts with `veth`.
  const peer = `veth${bridge}`;
  const own = [
    `link add outside type veth peer name ${peer} netns ${enginePid()}`,
    `address add ${address}/24 dev outside`,
    'link set outside up',
  ];
  await execa('ip', ['-batch', '-'], { input: `${own.join('\n')}\n` });
  await execa('nsenter', ['-t', String(enginePid()), '-n', 'ip', 'link', 'set', peer, 'master', bridge, 'up']);

  const names = createSocket('udp4', (query, sender) => {
    const question = questionOf(query);
    if (question === undefined) return;
    const isKnown = hosts.includes(question.name);
    if (!isKnown && question.isAddress) emit({ lookedUp: { name: question.name, from: sender.address } });
    names.send(answerTo(query, question, isKnown ? address : undefined), sender.port, sender.address, () => {});
  });

  const sockets = new Map<number, Socket>();
  let count = 0;
  const accept = (socket: Socket): void => {
    const connection = count++;
    const from = socket.remoteAddress ?? '';
    const to = socket.localAddress ?? '';
    const port = socket.localPort ?? 0;
    sockets.set(connection, socket);
    socket.on('data', (bytes: Buffer) =>
      emit({ relayed: { connection, from, to, port, data: bytes.toString('base64') } }),
    );
    socket.on('error', () => {});
    socket.on('close', () => {
      sockets.delete(connection);
      emit({ relayed: { connection, end: 'close' } });
    });
  };
  const serve = (host: string, port: number) =>
    once(createServer({ noDelay: true }, accept).listen(port, host), 'listening');
  await Promise.all([once(names.bind(53, address), 'listening'), ...ports.map((port) => serve(address, port))]);

  const listen: Relay['listen'] = async (on) => {
    await execa('ip', ['address', 'add', `${on.address}/24`, 'dev', 'outside']);
    await Promise.all(on.ports.map((port) => serve(on.address, port)));
  };
  const send: Relay['send'] = ({ connection, data, end }) => {
    const socket = sockets.get(connection);
    if (data !== undefined) socket?.write(data, 'base64');
    if (end === 'close') socket?.end();
    if (end === 'reset') socket?.resetAndDestroy();
  };
  return { listen, send };
}

interface Question {
  readonly name: string;
  /** It asks for an IPv4 address. */
  readonly isAddress: boolean;
  /** Where it ends in the query. */
  readonly end: number;
}

const headerSize = 12;

/** The format is that of RFC 1035, section 4.1. */
function questionOf(query: Buffer): Question | undefined {
  const labels: string[] = [];
  let at = headerSize;
  for (let length = query[at]; length; length = query[at]) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  if (at + 5 > query.length) return undefined;
  const name = labels.join('.').toLowerCase();
  return { name: name.replace(/[^\w.-]/g, '?'), isAddress: query.readUInt16BE(at + 1) === 1, end: at + 5 };
}

/** Without an address, the name does not exist. With one, it has no other records. */
function answerTo(query: Buffer, { isAddress, end }: Question, address: string | undefined): Buffer {
  const hasRecord = address !== undefined && isAddress;
  const flagsAndCounts = [0x85, address === undefined ? 0x83 : 0x80, 0, 1, 0, Number(hasRecord), 0, 0, 0, 0];
  // A pointer to the question's name, type A, class IN, 60 s to live, and four bytes.
  const record = hasRecord ? [0xc0, headerSize, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, ...address.split('.').map(Number)] : [];
  return Buffer.from([...query.subarray(0, 2), ...flagsAndCounts, ...query.subarray(headerSize, end), ...record]);
}
