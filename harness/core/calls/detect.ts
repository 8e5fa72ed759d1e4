/** Tells a connection's protocol from its first bytes. */
import type { CallProtocol } from '../model/types.ts';
import { amqpGreeting } from './amqp.ts';
import { isAmqpFrame } from './amqp-frames.ts';
import { type Bytes, bigEndian, littleEndian } from './bytes.ts';
import { http2Preface } from './http2.ts';
import { isMongoRequest } from './mongodb.ts';
import { isMysqlGreeting } from './mysql.ts';

const httpStart = /^(CONNECT \w|[A-Z-]{3,20} (\/|\* |https?:))/;
/** Other text protocols look much the same, so only common commands count. Memcached's are in lower case. */
const inlineRedisStart =
  /^(ping|PING|AUTH|SELECT|CLIENT|INFO|ECHO|MULTI|EXISTS|DEL|[HM]?[GS]ET|INCR(BY)?|[LR]PUSH|[SXZ]ADD)\s/;
const incompleteStart = /^(\0.{0,9}|\*\d{0,7}\r?\n?|p|pi|ping?|[A-Z-]{1,20}( (\*|h|htt?|https?)?)?)$/s;
/** A length, and version 3 with the name of a parameter, or the code of a request for encryption or cancellation. */
const postgresStart = /^\0\0..(\0\cC..[A-Za-z_]|\cD\xd2..)/s;
/** A length, an API key, a version, a correlation ID, and the length and first character of the client's ID. */
const kafkaStart = /^\0...\0[^\x80-\xff]\0[^ -\xff].{4}\0[^\0][!-~]/s;
/** The start of a MongoDB handshake, or of a Kafka request. */
const incompleteHeader = /^(..?|..\0|..\0\0.{0,4}|..\0\0.{4}\0.{0,6}|\0...\0.\0.{0,7})$/s;

/** Returns undefined if more bytes are needed. */
export function detect(bytes: Bytes, greeting: Bytes, isMidway: boolean): CallProtocol | undefined {
  if (isMysqlGreeting(greeting)) return 'mysql';
  if (bytes.startsWith(amqpGreeting) || (isMidway && isAmqpFrame(bytes))) return 'amqp';
  // The headers of HTTP/2 refer to earlier ones, so it cannot be joined midway.
  if (!isMidway && bytes.startsWith(http2Preface)) return 'grpc';
  if (!isMidway && http2Preface.startsWith(bytes)) return undefined;
  if (httpStart.test(bytes)) return 'http';
  if (/^\*\d{1,7}\r\n\$/.test(bytes)) return 'redis';
  if (isMongoRequest(bytes)) return 'mongodb';
  if (!isMidway && incompleteHeader.test(bytes) && !postgresStart.test(bytes)) return undefined;
  if (bytes.startsWith('\x16\x03')) return 'tls';
  if (postgresStart.test(bytes) || (isMidway && isPostgresQuery(bytes))) return 'postgres';
  if (kafkaStart.test(bytes)) return 'kafka';
  if (isMidway && isMysqlQuery(bytes)) return 'mysql';
  if (bytes === '\x16' || amqpGreeting.startsWith(bytes) || incompleteStart.test(bytes)) return undefined;
  return !isMidway && greeting === '' && inlineRedisStart.test(bytes) ? 'redis' : 'tcp';
}

/** A Query, Parse or Bind message that is complete. */
function isPostgresQuery(bytes: Bytes): boolean {
  const length = bigEndian(bytes, 1, 4);
  return /^[QPB]/.test(bytes) && length > 5 && length < bytes.length && (bytes[0] !== 'Q' || bytes[length] === '\0');
}

/** Exactly one packet, with a query or a prepared statement. */
const isMysqlQuery = (bytes: Bytes): boolean =>
  littleEndian(bytes, 0, 3) === bytes.length - 4 && ['\0\x03', '\0\x16', '\0\x17'].includes(bytes.slice(3, 5));
