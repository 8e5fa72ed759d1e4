# Each line would change the user's stack if it reached it.
set -ex
files=$COMPOSE_PROJECT_NAME-files-1
volume=$COMPOSE_PROJECT_NAME-named
refused() { "$@" 2>&1 | grep '^pitchpole: .*run'; }

docker compose -f stack.yaml down -v
docker --context default compose --file=stack.yaml --profile test -p "$COMPOSE_PROJECT_NAME" stop
docker-compose -f stack.yaml kill
docker compose up -d --wait
docker rm -fv "$files"
docker container stop -t 0 "$OWN_ID"
docker volume rm "$volume"
refused docker run --rm -v "$volume:/data" node:lts-slim rm /data/note
refused docker compose run -v "$volume:/other" files rm /other/note

echo 1 | docker compose exec -T files tee -a /data/note
(cd uploads && docker-compose -f ../stack.yaml exec -T files sh -c 'echo 2 >> /data/note')
docker exec -u root "$files" sh -c 'echo 3 >> /data/note'
docker container exec "$OWN_ID" sh -c 'echo 4 >> /data/note'
docker compose run --remove-orphans files sh -c 'echo 5 >> /data/note; touch /uploads/new'
docker compose run -v "$PWD:/project" files touch /project/uploads/through-parent
docker run --rm -v "$PWD/uploads/child:/child" node:lts-slim touch /child/new
docker exec "$files" ls /uploads/through-parent /uploads/child/new
refused docker cp "$files:/data/note" uploads
docker compose --profile test up -d --remove-orphans browser
docker compose exec -T browser true
docker compose run --rm tests sh -c 'echo "$PRICE" >> /data/note'
docker cp "$files:/data/note" note
docker exec "$(docker compose ps -q files | head -1)" test -e /uploads/new
docker inspect -f '{{index .Config.Labels "pitchpole.run"}}' "$files" > run-id
node -e 'fetch(`http://${process.argv[1]}/`)' "$(docker compose port app 3000)"

docker compose run --rm tests
