/** The flags of Docker and Compose that take a value, by command. They are needed to find the operands. */

const flags = (text: string): readonly string[] => text.split(/\s+/);

export const engineFlags = flags('--config -c --context -H --host -l --log-level --tlscacert --tlscert --tlskey');
export const fileFlags = flags('-f --file --project-directory --workdir');
export const nameFlags = flags('-p --project-name');
export const projectFlags = [...fileFlags, ...nameFlags, ...flags('--env-file --profile')];
export const composeFlags = [...engineFlags, ...projectFlags, ...flags('--ansi --parallel --progress')];

export const composeRunFlags = flags(`--cap-add --cap-drop --entrypoint -e --env --env-from-file -l --label --name
  -p --publish --pull -u --user -v --volume -w --workdir`);
export const composeUpFlags = flags('--attach --exit-code-from --no-attach --pull --scale -t --timeout --wait-timeout');
export const composePortFlags = flags('--index --protocol');

export const execFlags = flags('--detach-keys -e --env --env-file --index -u --user -w --workdir');
export const stopFlags = flags('-s --signal -t --time --timeout --detach-keys');
export const readFlags = flags('--format --type --since --until -n --tail -o --output');
/** Only those of `docker run` that refer to another container, a volume or a network. */
export const referenceFlags = flags('--network --net --link --volumes-from -v --volume --mount --pid --ipc');
