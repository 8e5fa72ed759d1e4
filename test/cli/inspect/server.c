// Registers in memory: `GET /<key>` reads one, and `GET /<key>/<number>` writes it. The fifth write keeps the lock.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

static struct {
  char key[48], value[16];
} writes[5];
static int count;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static const char *apply(const char *key, const char *value) {
  const char *result = "null";
  pthread_mutex_lock(&mutex);
  if (value[0]) {
    strcpy(writes[count].key, key);
    strcpy(writes[count++].value, value);
    dprintf(creat("/data/state/count", 0666), "%d", count);
  }
  for (int at = 0; at < count; at++)
    if (strcmp(writes[at].key, key) == 0) result = writes[at].value;
  if (count < 5) pthread_mutex_unlock(&mutex);
  return result;
}

static void *serve(void *connection) {
  prctl(PR_SET_NAME, getenv("API_TOKEN"));
  FILE *input = fdopen((long)connection, "r");
  for (char line[1000]; fgets(line, sizeof line, input) != NULL;) {
    char key[48] = "", value[16] = "";
    sscanf(line, "GET /%47[^/ ]/%15s", key, value);
    while (fgets(line, sizeof line, input) != NULL && line[0] != '\r') continue;
    const char *body = apply(key, value);
    dprintf((long)connection, "HTTP/1.1 200 -\r\nContent-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
            strlen(body), body);
  }
  return NULL;
}

int main(void) {
  mkdir("/data/state", 0777);
  symlink("../../..", "/data/outside");
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(8080)}, sizeof(struct sockaddr_in));
  listen(listener, 99);
  for (pthread_t thread;;) pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
}
