/** Cases of the binary protocols that the recordings lack, written from their specifications. */
import { serialize } from 'bson';
import { amqpGreeting } from '../amqp.ts';
import type { Bytes } from '../bytes.ts';
import { http2Preface } from '../http2.ts';
import { ask, big, little, type Transcript, tell } from './transcripts.ts';

const short = (text: Bytes): Bytes => big(text.length, 1) + text;

const frame = (type: number, channel: number, payload: Bytes): Bytes =>
  `${big(type, 1)}${big(channel, 2)}${big(payload.length, 4)}${payload}\xce`;
const publish = (channel: number, queue: string): Bytes => frame(1, channel, `\0\x3c\0\x28\0\0\0${short(queue)}\0`);
const header = (channel: number, size: number): Bytes => frame(2, channel, `\0\x3c\0\0${big(size, 8)}\0\0`);
export const amqpPublish = (queue: string, body: Bytes): Bytes =>
  publish(1, queue) + header(1, body.length) + frame(3, 1, body);
export const amqpDelivery = (queue: string): Bytes =>
  frame(1, 1, `\0\x3c\0\x3c\0${big(1, 8)}\0\0${short(queue)}`) + header(1, 0);
export const amqpWithConfirms = amqpGreeting + frame(1, 1, '\0\x55\0\x0a\0');

export function mongo(id: number, responseTo: number, document: object): Bytes {
  const body = `\0\0\0\0\0${Buffer.from(serialize(document)).toString('latin1')}`;
  return [body.length + 16, id, responseTo, 2013].map((number) => little(number, 4)).join('') + body;
}

export function kafka(key: number, version: number, id: number, body: Bytes, client = 'app'): Bytes {
  const message = `${big(key, 2)}${big(version, 2)}${big(id, 4)}\0${short(client)}${body}`;
  return big(message.length, 4) + message;
}
const kafkaReply = (id: number, body: Bytes): Bytes => big(body.length + 4, 4) + big(id, 4) + body;
export const endTxn = (id: number): Bytes => kafka(26, 0, id, `\0${short('t')}${big(0, 10)}\x01`);

const h2 = (type: number, flags: number, stream: number, payload: Bytes): Bytes =>
  big(payload.length, 3) + big(type, 1) + big(flags, 1) + big(stream, 4) + payload;
const literals = (...words: string[]): Bytes =>
  words.map((word, index) => (index % 2 ? '' : '\0') + short(word)).join('');
const grpcHeaders = literals(':path', '/a.B/C', 'content-type', 'application/grpc');
const message = (text: Bytes): Bytes => `\0${big(text.length + 2, 4)}\x0a${short(text)}`;
export const grpcCall = (stream: number, text: Bytes): Bytes =>
  h2(1, 4, stream, grpcHeaders) + h2(0, 1, stream, message(text));

export const binaryTranscripts: Readonly<Record<string, Transcript>> = {
  'AMQP with interleaved channels and a refused publish': {
    turns: [
      ask(amqpWithConfirms, publish(1, 'a'), header(1, 4), frame(3, 1, 'on'), publish(2, 'b.7'), frame(8, 0, '')),
      ask(header(2, 3), frame(3, 2, 'two'), frame(3, 1, 'e!')),
      tell(frame(1, 1, `\0\x3c\0\x78${big(1, 8)}\0`)),
    ],
    calls: [
      'basic.publish b.:id | basic.publish b.7\n\ntwo | one-way',
      'basic.publish a | basic.publish a\n\none! | refused (error)',
    ],
  },
  'gRPC with early settings, continued headers, messages across frames, and a cancellation': {
    turns: [
      tell(h2(4, 0, 0, '')),
      ask(http2Preface, h2(1, 32, 1, `\0\0\0\0\0${grpcHeaders.slice(0, 9)}`), h2(9, 4, 1, grpcHeaders.slice(9))),
      ask(h2(0, 0, 1, message('one').slice(0, 6)), grpcCall(3, 'other'), h2(3, 0, 3, big(8, 4))),
      ask(h2(0, 1, 1, message('one').slice(6) + message('two'))),
      tell(
        h2(1, 4, 1, '\x88'),
        h2(0, 0, 1, message('ok')),
        h2(1, 5, 1, literals('grpc-status', '10', 'grpc-message', 'a%20b')),
      ),
    ],
    calls: [
      'a.B/C | a.B/C {1: "other"} | no reply',
      'a.B/C | a.B/C {1: "one"} | ABORTED: a b (error)',
      'a.B/C | a.B/C {1: "two"} | one-way',
    ],
  },
  'Kafka with a bare login, a replica, an error and an unknown version': {
    turns: [
      ask(kafka(17, 0, 1, `\0${short('PLAIN')}`), big(12, 4), '\0ann\0hunter2'),
      tell(kafkaReply(1, '\0\0'), big(0, 4)),
      ask(kafka(1, 4, 2, big(2, 4)), endTxn(3), kafka(0, 30, 4, 'hunter2')),
      tell(kafkaReply(2, ''), kafkaReply(3, big(90, 6)), kafkaReply(4, 'new')),
    ],
    calls: ['EndTxn commit | EndTxn commit | PRODUCER_FENCED (error)', 'Produce | Produce | ok'],
  },
  "ZooKeeper, which resembles Kafka's start": {
    turns: [ask(big(44, 4), big(0, 12), big(30_000, 4), big(0, 28)), tell(big(0, 40))],
    calls: ['exchange | exchange 1 of this connection | answered'],
  },
};
