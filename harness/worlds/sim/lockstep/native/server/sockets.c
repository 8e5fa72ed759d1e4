// IPv4 TCP sockets on the simulated network. No real socket is ever created.
#include "server.h"
#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

// Linux's tcp_keepalive_time.
enum { DEFAULT_KEEP_ALIVE_SECONDS = 7200 };

REPLACE int socket(int family, int type, int protocol) {
  if (kernel == NULL || family != AF_INET) return fail(EAFNOSUPPORT);
  if ((type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != SOCK_STREAM) return fail(EPROTONOSUPPORT);
  return open_descriptor(create_file(kernel, FILE_SOCKET), type & SOCK_NONBLOCK);
}

REPLACE int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  File *file = file_at(fd);
  if (file == NULL) return fail(ENOTSOCK);
  const struct sockaddr_in *local = address.__sockaddr_in__;
  file->local = (Endpoint){ntohl(local->sin_addr.s_addr), ntohs(local->sin_port)};
  return 0;
}

REPLACE int listen(int fd, int backlog) {
  File *file = file_at(fd);
  if (file == NULL) return fail(ENOTSOCK);
  file->kind = FILE_LISTENER;
  bool is_local = file->local.address >> 24 == IN_LOOPBACKNET;
  emit(kernel, is_local ? EVENT_LISTEN_LOCALLY : EVENT_LISTEN, file_id(file), file->local.port, NULL, 0);
  return 0;
}

static int store_endpoint(Endpoint endpoint, struct sockaddr *address, socklen_t *size) {
  struct sockaddr_in value = {AF_INET, htons(endpoint.port), {htonl(endpoint.address)}, {0}};
  if (address == NULL) return 0;
  memcpy(address, &value, *size < sizeof value ? *size : sizeof value);
  *size = sizeof value;
  return 0;
}

REPLACE int accept4(int fd, __SOCKADDR_ARG address, socklen_t *size, int flags) {
  File *listener = file_at(fd);
  if (listener == NULL || listener->kind != FILE_LISTENER) return fail(EINVAL);
  while (!(ready_events(listener) & POLLIN)) {
    if (listener->is_nonblocking) return fail(EAGAIN);
    wait_until(NEVER);
  }
  File *connection = &kernel->files[listener->next];
  listener->next = connection->next;
  connection->next = 0;
  store_endpoint(connection->remote, address.__sockaddr__, size);
  return open_descriptor(file_id(connection), flags & SOCK_NONBLOCK);
}

REPLACE int accept(int fd, __SOCKADDR_ARG address, socklen_t *size) { return accept4(fd, address, size, 0); }

REPLACE int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *size) {
  File *file = file_at(fd);
  return file == NULL ? fail(ENOTSOCK) : store_endpoint(file->local, address.__sockaddr__, size);
}

REPLACE int getpeername(int fd, __SOCKADDR_ARG address, socklen_t *size) {
  File *file = file_at(fd);
  return file == NULL ? fail(ENOTSOCK) : store_endpoint(file->remote, address.__sockaddr__, size);
}

// Only keep-alive has an effect on the simulated network.
REPLACE int setsockopt(int fd, int level, int name, const void *value, socklen_t size) {
  File *file = file_at(fd);
  if (file == NULL) return fail(ENOTSOCK);
  if (file->kind != FILE_CONNECTION) return 0;
  if (level == SOL_SOCKET && name == SO_KEEPALIVE)
    file->keep_alive_seconds = *(const int *)value ? DEFAULT_KEEP_ALIVE_SECONDS : 0;
  else if (level == IPPROTO_TCP && name == TCP_KEEPIDLE) file->keep_alive_seconds = *(const int *)value;
  else return 0;
  emit(kernel, EVENT_KEEP_ALIVE, file_id(file), file->keep_alive_seconds, NULL, 0);
  return 0;
}

REPLACE int getsockopt(int fd, int level, int name, void *value, socklen_t *size) {
  File *file = file_at(fd);
  if (file == NULL) return fail(ENOTSOCK);
  memset(value, 0, *size);
  if (level == IPPROTO_TCP && name == TCP_KEEPIDLE) *(int *)value = file->keep_alive_seconds;
  return 0;
}

REPLACE int shutdown(int fd, int how) {
  File *file = file_at(fd);
  if (file == NULL || file->kind != FILE_CONNECTION) return fail(ENOTCONN);
  if (how != SHUT_RD) emit(kernel, EVENT_ENDED, file_id(file), 0, NULL, 0);
  return 0;
}

REPLACE ssize_t recv(int fd, void *bytes, size_t size, int flags) {
  File *file = file_at(fd);
  return file == NULL ? fail(ENOTSOCK) : read_file(file, bytes, size, flags);
}

REPLACE ssize_t __recv_chk(int fd, void *bytes, size_t size, size_t capacity, int flags) {
  return recv(fd, bytes, size, flags);
}

REPLACE ssize_t send(int fd, const void *bytes, size_t size, int flags) {
  File *file = file_at(fd);
  return file == NULL ? fail(ENOTSOCK) : write_file(file, bytes, size, flags);
}

static int refuse_connection(const char *host) {
  char action[256];
  snprintf(action, sizeof action, "connect to %.200s", host);
  return refuse(action);
}

REPLACE int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  return file_at(fd) == NULL ? fail(ENOTSOCK) : refuse_connection(inet_ntoa(address.__sockaddr_in__->sin_addr));
}

// The C library's resolver would open real sockets, so only addresses are passed on to it.
REPLACE int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **result) {
  struct addrinfo numeric = hints == NULL ? (struct addrinfo){0} : *hints;
  bool may_be_name = !(numeric.ai_flags & AI_NUMERICHOST);
  numeric.ai_flags = (numeric.ai_flags | AI_NUMERICHOST) & ~AI_ADDRCONFIG;
  if (host == NULL && numeric.ai_family == AF_UNSPEC) numeric.ai_family = AF_INET;
  if (host != NULL && may_be_name && strcmp(host, "localhost") == 0) host = "127.0.0.1";
  int error = REAL(getaddrinfo)(host, port, &numeric, result);
  if (error == EAI_NONAME && host != NULL && may_be_name) refuse_connection(host);
  return error;
}

REPLACE int getnameinfo(const struct sockaddr *address, socklen_t size, char *host, socklen_t host_size, char *port,
                        socklen_t port_size, int flags) {
  return REAL(getnameinfo)(address, size, host, host_size, port, port_size, flags | NI_NUMERICHOST);
}
