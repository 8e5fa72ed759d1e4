/**
 * A consumer group member that uses Kafka's Java client. It runs as a process in a container, so that it can be killed
 * while it is processing. It processes a record by appending a line to a file.
 *
 * It reports the processed records only after it has caught up, so that pending records are not mistaken for lost ones.
 */
import { javaSource } from '../java-source.ts';

export const workerPort = 8080;
export const workerGroup = 'workers';

/** Program arguments: the brokers, the topic, whether to commit before processing, and whether to skip duplicates. */
export const workerSource = (): string => javaSource('kafka/Worker.java', { workerPort, workerGroup });
