/** Which calls may have a lasting effect. A call that is not known to be harmless counts as a write. */
import type { Call, CallProtocol } from '../model/types.ts';
import { grpcRead } from './grpc.ts';

const sql =
  /^(SELECT|SHOW|EXPLAIN|BEGIN|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|(RE)?SET|USE|DISCARD|DEALLOCATE|(UN)?LISTEN|DECLARE|FETCH|MOVE|CLOSE)\b/;
const harmless: Partial<Record<CallProtocol, RegExp>> = {
  postgres: sql,
  mysql: sql,
  amqp: /^tx\./,
  kafka: /^(Fetch|EndTxn)\b/,
  mongodb:
    /^((find|getMore|count|distinct|list\w+|\w+Stats|explain|(commit|abort)Transaction)\b|aggregate(?!.* \$(out|merge)$))/,
  grpc: grpcRead,
  http: /^(GET|HEAD|OPTIONS) /,
  redis:
    /^(H?M?GET|HGETALL|H?EXISTS|H?KEYS|HVALS|\w?SCAN|\w+LEN|\wCARD|\w(REV)?RANGE(BY\w+)?|LINDEX|SMEMBERS|SISMEMBER|ZSCORE|ZCOUNT|P?TTL|TYPE|TIME|XREAD|XPENDING|XINFO|SCRIPT|(UN)?WATCH|MULTI|EXEC|DISCARD)\b/,
};
/** `SELECT transfer(…)`, unless the function is one that drivers call when they connect, or only draws an ID. */
const routine =
  /^select\s+(?:\*\s+from\s+)?(?!pg_|current_|set_config|version|database|now|nextval)[\w.]+\s*\((?!.*\bfrom\b)/is;

export const isOpaque = ({ protocol }: Call): boolean => protocol === 'tls' || protocol === 'tcp';

/** Whether the call makes the earlier writes of its transaction take effect. */
export const isCommit = ({ label }: Pick<Call, 'label'>): boolean =>
  /^(COMMIT|EXEC|tx\.commit|commitTransaction|EndTxn commit)\b/.test(label);

export function isWrite({ protocol, label, request, isEmpty, isError, isPush }: Call): boolean {
  if (isPush) return false;
  // A script may write and return nothing.
  if (isError === true || (isEmpty === true && !/^(EVAL|FCALL|CALL)/.test(label))) return false;
  return routine.test(request) || !label.split('; ').every((part) => harmless[protocol]?.test(part));
}

/** Whether the call sets a Redis key that its caller has just missed. */
export function isCacheFill({ protocol, label, request, from, sentAt }: Call, calls: readonly Call[]): boolean {
  if (protocol !== 'redis' || !/^P?SET(EX)?$/.test(label)) return false;
  const lookup = `GET ${request.split(' ')[1]}`;
  return (
    calls.findLast((call) => call.from === from && call.sentAt < sentAt && call.request === lookup)?.isEmpty === true
  );
}
