/** The servers against which the decoders are tested. Every password is `hunter2`. */
import type { ImageRecipe } from '../../harness/core/model/target.ts';

export interface Server {
  readonly name: string;
  readonly recipe: ImageRecipe;
  readonly port: number;
  /** Clients connect to `$PROXY_PORT` on loopback. */
  readonly script: string;
  /** What it logs once it accepts clients. */
  readonly ready: RegExp;
  /** Programs in `clients/`, which get the port as their argument. */
  readonly clients: readonly string[];
}

export const pythonPackages = ['pika==1.5.2'];

export const rabbitmq: Server = {
  name: 'RabbitMQ',
  recipe: { name: 'rabbitmq', packages: ['rabbitmq-server'] },
  port: 5672,
  script: `
printf 'default_user = ann\\ndefault_pass = hunter2\\n' > /tmp/rabbitmq.conf
export HOME=/tmp RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.conf RABBITMQ_MNESIA_BASE=/tmp/data RABBITMQ_LOGS=-
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+S 1 +sbwt none +sbwtdcpu none +sbwtdio none'
exec /usr/lib/rabbitmq/bin/rabbitmq-server`,
  ready: /Server startup complete/,
  clients: ['amqp-amqplib.mjs', 'amqp-pika.py'],
};

export const servers: readonly Server[] = [rabbitmq];
