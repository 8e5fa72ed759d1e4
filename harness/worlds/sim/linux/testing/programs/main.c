// Runs a case, and has what the cases share.
#include "cases.h"
#include <netinet/tcp.h>

extern const Case __start_cases[], __stop_cases[];

char **arguments;
char buffer[1 << 20];

int main(int count, char **words) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  signal(SIGPIPE, SIG_IGN);
  umask(022);
  arguments = words + 2;
  for (const Case *each = __start_cases; count > 1 && each < __stop_cases; each++) {
    if (strcmp(each->name, words[1]) != 0) continue;
    each->run();
    return 0;
  }
  return 64;
}

long show(const char *text, long result) {
  if (result == -1) {
    printf("%s: %s\n", text, strerror(errno));
  } else {
    printf("%s = %ld\n", text, result);
  }
  return result;
}

void show_read(int descriptor, size_t size) {
  long count = SHOW(read(descriptor, buffer, size));
  for (long i = 0; i < count; i++) putchar(buffer[i] < ' ' ? '.' : buffer[i]);
  if (count > 0) putchar('\n');
}

void show_file(const char *path) {
  int file = show(path, open(path, O_RDONLY));
  if (file < 0) return;
  show_read(file, 200);
  close(file);
}

void put_file(const char *path, const char *text) {
  int file = creat(path, 0777);
  if (file < 0 || write(file, text, strlen(text)) < 0) show(path, -1);
  close(file);
}

int events_of(int descriptor) {
  struct pollfd entry = {descriptor, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&entry, 1, 0);
  return entry.revents;
}

int await(int descriptor, int events) {
  poll(&(struct pollfd){descriptor, events, 0}, 1, -1);
  return events_of(descriptor);
}

int status_of(pid_t child) {
  int status;
  return waitpid(child, &status, 0) < 0 ? -1 : status & ~WCOREFLAG;
}

struct sockaddr_in ipv4(const char *ip, int port) {
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {inet_addr(ip)}};
}

int bound_socket(int type, struct sockaddr_in *address) {
  int descriptor = socket(AF_INET, type, 0);
  if (bind(descriptor, address, sizeof *address) < 0) show("bind", -1);
  getsockname(descriptor, address, &(socklen_t){sizeof *address});
  return descriptor;
}

void tcp_pair(const char *ip, int pair[2]) {
  struct sockaddr_in address = ipv4(ip, 0);
  int listener = bound_socket(SOCK_STREAM, &address);
  listen(listener, 1);
  pair[0] = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(pair[0], &address, sizeof address) < 0) show("connect", -1);
  pair[1] = accept(listener, NULL, NULL);
  close(listener);
  for (int i = 0; i < 2; i++) setsockopt(pair[i], IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
}
