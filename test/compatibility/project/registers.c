// Registers in a journal: `GET /<key>` reads one, and `GET /<key>/<number>` writes it. With an argument, the journal is never synced.
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

// A record never spans two sectors. The value is empty in a sector that a power cut has dropped.
typedef struct {
  char key[48], value[16];
} Record;

static Record records[100000];
static int count, journal, syncs;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static const char *apply(Record record) {
  if (record.value[0]) {
    pwrite(journal, &record, sizeof record, count * sizeof record);
    if (syncs) fsync(journal);
    records[count++] = record;
  }
  for (int at = count - 1; at >= 0; at--)
    if (strcmp(records[at].key, record.key) == 0) return records[at].value;
  return "null";
}

static void *serve(void *connection) {
  FILE *input = fdopen((long)connection, "r");
  char line[1000], answer[200];
  while (fgets(line, sizeof line, input)) {
    Record record = {0};
    sscanf(line, "GET /%47[^/ ]/%15s", record.key, record.value);
    while (fgets(line, sizeof line, input) && line[0] != '\r') continue;
    pthread_mutex_lock(&mutex);
    const char *value = apply(record);
    pthread_mutex_unlock(&mutex);
    int size = sprintf(answer, "HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: %zu\r\n\r\n%s",
                       strlen(value), value);
    send(fileno(input), answer, size, MSG_NOSIGNAL);
  }
  fclose(input);
  return NULL;
}

int main(int words, char **_) {
  syncs = words == 1;
  journal = open("/data/journal", O_RDWR | O_CREAT, 0644);
  count = read(journal, records, sizeof records) / sizeof(Record);
  fsync(journal);
  fsync(open("/data", O_RDONLY));
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  bind(listener, (struct sockaddr *)&(struct sockaddr_in){AF_INET, htons(8080)}, sizeof(struct sockaddr_in));
  listen(listener, 128);
  for (pthread_t thread;; pthread_detach(thread))
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
}
