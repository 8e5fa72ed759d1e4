// Socket options. Most only tune a real network, so they are kept for getsockopt and do nothing else.
#include "sockets.h"
#include <netinet/tcp.h>

typedef struct {
  int level, name, initial;
} Option;

static const Option numbers[] = {
    {SOL_SOCKET, SO_REUSEADDR, 0},
    {SOL_SOCKET, SO_REUSEPORT, 0},
    {SOL_SOCKET, SO_KEEPALIVE, 0},
    {SOL_SOCKET, SO_BROADCAST, 0},
    {SOL_SOCKET, SO_OOBINLINE, 0},
    {SOL_SOCKET, SO_PRIORITY, 0},
    {SOL_SOCKET, SO_INCOMING_NAPI_ID, 0},
    {SOL_SOCKET, SO_SNDBUF, RECEIVE_BUFFER_SIZE},
    {SOL_SOCKET, SO_RCVBUF, RECEIVE_BUFFER_SIZE},
    {IPPROTO_TCP, TCP_NODELAY, 0},
    {IPPROTO_TCP, TCP_CORK, 0},
    {IPPROTO_TCP, TCP_QUICKACK, 1},
    {IPPROTO_TCP, TCP_MAXSEG, 1448},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, 0},
    {IPPROTO_TCP, TCP_FASTOPEN, 0},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT, 0},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75},
    {IPPROTO_TCP, TCP_KEEPCNT, 9},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, 0},
    {IPPROTO_IP, IP_TOS, 0},
    {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_IP, IP_FREEBIND, 0},
    {IPPROTO_IP, IP_RECVTTL, 0},
    {IPPROTO_IP, IP_RECVTOS, 0},
    {IPPROTO_IP, IP_RECVERR, 0},
    {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT},
    {IPPROTO_IP, IP_MULTICAST_ALL, 1},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 0},
    {IPPROTO_IPV6, IPV6_V6ONLY, 0},
    {IPPROTO_IPV6, IPV6_TCLASS, 0},
    {IPPROTO_IPV6, IPV6_RECVERR, 0},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_ALL, 1},
};
_Static_assert(COUNT_OF(numbers) <= MAX_OPTIONS, "a socket has no room for all options");

static int index_of(int level, int name) {
  for (size_t i = 0; i < COUNT_OF(numbers); i++) {
    if (numbers[i].level == level && numbers[i].name == name) return i;
  }
  return -1;
}

static long missing_option(int level, int name) {
  if (level == SOL_SOCKET) return missing("socket option", name, ENOPROTOOPT);
  return missing(level == IPPROTO_TCP ? "TCP option" : "IP or UDP option", name, ENOPROTOOPT);
}

void set_default_options(Socket *socket) {
  for (size_t i = 0; i < COUNT_OF(numbers); i++) socket->options[i] = numbers[i].initial;
}

int option_of(const Socket *socket, int level, int name) {
  int index = index_of(level, name);
  return index < 0 ? 0 : socket->options[index];
}

void apply_keep_alive(const Socket *socket) {
  if (socket->id == 0 || socket->type != SOCK_STREAM || socket->state != CONNECTED) return;
  int idle = option_of(socket, SOL_SOCKET, SO_KEEPALIVE) ? option_of(socket, IPPROTO_TCP, TCP_KEEPIDLE) : 0;
  int interval = option_of(socket, IPPROTO_TCP, TCP_KEEPINTVL), count = option_of(socket, IPPROTO_TCP, TCP_KEEPCNT);
  NOTIFY(NOTICE_KEEP_ALIVE, socket->id, idle, interval, count, option_of(socket, IPPROTO_TCP, TCP_USER_TIMEOUT));
}

static long check_level(const Socket *socket, int level) {
  if (level != SOL_SOCKET && socket->family == AF_UNIX) return -EOPNOTSUPP;
  if (level == IPPROTO_TCP && socket->type != SOCK_STREAM) return -ENOPROTOOPT;
  return level == IPPROTO_IPV6 && socket->family != AF_INET6 ? -ENOPROTOOPT : 0;
}

static long set_timeout(long *timeout, const struct timeval *value, socklen_t size) {
  if (size < sizeof *value) return -EINVAL;
  if (value->tv_usec < 0 || value->tv_usec >= SECOND / MICROSECOND) return -EDOM;
  *timeout = from_timeval(*value);
  return 0;
}

SYSCALL(setsockopt, int descriptor, int level, int name, const void *value, socklen_t size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error == 0) error = check_level(socket, level);
  if (error < 0) return error;
  if (level == SOL_SOCKET && name == SO_RCVTIMEO) return set_timeout(&socket->receive_timeout, value, size);
  if (level == SOL_SOCKET && name == SO_SNDTIMEO) return set_timeout(&socket->send_timeout, value, size);
  if (level == SOL_SOCKET && name == SO_LINGER) {
    if (size < sizeof socket->linger) return -EINVAL;
    socket->linger = *(struct linger *)value;
    return 0;
  }
  int index = index_of(level, name);
  if (index < 0) return missing_option(level, name);
  if (size < sizeof(int)) return -EINVAL;
  socket->options[index] = *(int *)value;
  apply_keep_alive(socket);
  return 0;
}

typedef union {
  int number;
  struct linger linger;
  struct timeval time;
} OptionValue;

// Returns the size of an option of SOL_SOCKET that is not in the table, or 0.
static socklen_t describe_socket(Socket *socket, int name, OptionValue *value) {
  switch (name) {
  case SO_LINGER:
    value->linger = socket->linger;
    return sizeof value->linger;
  case SO_RCVTIMEO:
  case SO_SNDTIMEO:
    value->time = to_timeval(name == SO_RCVTIMEO ? socket->receive_timeout : socket->send_timeout);
    return sizeof value->time;
  case SO_ERROR:
    value->number = -take_error(socket);
    break;
  case SO_TYPE:
    value->number = socket->type;
    break;
  case SO_DOMAIN:
    value->number = socket->family;
    break;
  case SO_PROTOCOL:
    if (is_internet(socket)) value->number = socket->type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
    break;
  case SO_ACCEPTCONN:
    value->number = socket->state == LISTENING;
    break;
  default:
    return 0;
  }
  return sizeof value->number;
}

SYSCALL(getsockopt, int descriptor, int level, int name, void *to, socklen_t *size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (check_level(socket, level) < 0) return -EOPNOTSUPP;
  if ((int)*size < 0) return -EINVAL;
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    describe_tcp(socket, to, size);
    return 0;
  }
  OptionValue value = {.number = option_of(socket, level, name)};
  socklen_t length = index_of(level, name) >= 0 ? sizeof value.number : 0;
  if (length == 0 && level == SOL_SOCKET) length = describe_socket(socket, name, &value);
  if (length == 0) return missing_option(level, name);
  *size = MIN(*size, length);
  memcpy(to, &value, *size);
  return 0;
}
