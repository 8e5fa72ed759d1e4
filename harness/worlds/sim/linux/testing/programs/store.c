// A key-value store over HTTP on [::]:8080, with a file for each key. `/key/value` writes, and `/key` reads.
// Its arguments are any of `syncs`, `watches`, `strays`, `locks` and `forks`.
#include "cases.h"
#include <stdbool.h>
#include <sys/inotify.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static bool has(const char *option) {
  for (char **word = arguments; *word != NULL; word++) {
    if (strcmp(*word, option) == 0) return true;
  }
  return false;
}

static bool sync_and_close(int file) {
  bool is_synced = !has("syncs") || fsync(file) == 0;
  return close(file) == 0 && is_synced;
}

static bool store(const char *key, const char *value) {
  int file = creat(".draft", 0666);
  bool is_written = dprintf(file, "%s", value) > 0;
  return sync_and_close(file) && is_written && rename(".draft", key) == 0 && sync_and_close(open(".", O_RDONLY));
}

static void load(const char *key, char value[100]) {
  int file = open(key, O_RDONLY);
  if (read(file, value, 99) <= 0) strcpy(value, "null");
  close(file);
}

static void *serve(void *descriptor) {
  FILE *connection = fdopen((long)descriptor, "r");
  char line[1000];
  while (fgets(line, sizeof line, connection) != NULL) {
    char key[100] = "", value[100] = "";
    int fields = sscanf(line, "GET /%99[^/ ]/%99s", key, value);
    while (fgets(line, sizeof line, connection) != NULL && line[0] != '\r') continue;
    pthread_mutex_lock(&mutex);
    if (fields < 2) load(key, value);
    int status = fields < 2 || store(key, value) ? 200 : 500;
    pthread_mutex_unlock(&mutex);
    dprintf((long)descriptor, "HTTP/1.1 %d -\r\nContent-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
            status, strlen(value), value);
  }
  fclose(connection);
  return NULL;
}

CASE(store) {
  if (has("watches")) inotify_init1(0);
  if (has("forks") && fork() == 0) pause();
  if (has("locks")) sync_and_close(creat("/data/LOCK", 0666));
  int listener = socket(AF_INET6, SOCK_STREAM, 0);
  struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_port = htons(8080)};
  if (chdir(has("strays") ? "/tmp" : "/data") < 0 || bind(listener, &address, sizeof address) < 0 ||
      listen(listener, 99) < 0)
    exit(1);
  // The last start may have been killed before its sync.
  sync_and_close(open(".", O_RDONLY));
  for (;;) {
    pthread_t thread;
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
    pthread_detach(thread);
  }
}
