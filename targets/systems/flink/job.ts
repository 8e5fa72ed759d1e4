/**
 * The JobManager's program. It submits a job that counts the numbers in one Kafka topic by key and writes `[number,
 * count]` to another. Clients write to the first topic and read the second through it.
 */
import { javaSource } from '../java-source.ts';

/** The key of a number is `number % keys`. */
export const keys = 4;

/** Program arguments: the broker, the checkpoint interval in ms (0 for none), and the sink's delivery guarantee. */
export const source = (): string => javaSource('flink/Main.java', { keys });
