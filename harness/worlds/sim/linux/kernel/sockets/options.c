// setsockopt and getsockopt. The options that are plain numbers are in `option-table.c`.
#include "sockets.h"
#include <netinet/tcp.h>

#define MIN_RECEIVE_SIZE 2304U
#define MIN_SEND_SIZE 4608U
#define NAME_SIZE 16U
#define LOOPBACK_MTU 65535
#define ETHERNET_MTU 1500

// Tells the options of all levels apart in one `switch`.
#define KEY(level, name) ((long)(level) << 32 | (uint32_t)(name))

static long missing_option(int level, int name) {
  if (level == SOL_SOCKET) return missing("socket option", name, ENOPROTOOPT);
  if (level == SOL_NETLINK) return missing("netlink option", name, ENOPROTOOPT);
  return missing(level == IPPROTO_TCP ? "TCP option" : "IP or UDP option", name, ENOPROTOOPT);
}

// The user timeout also limits the handshake. Keep-alive has nothing to do on loopback, where no peer vanishes.
void apply_keep_alive(const Socket *socket) {
  if (socket->id == 0 || socket->type != SOCK_STREAM || socket->state == LISTENING) return;
  bool probes = socket->state == CONNECTED && option_of(socket, SOL_SOCKET, SO_KEEPALIVE);
  int idle = probes ? option_of(socket, IPPROTO_TCP, TCP_KEEPIDLE) : 0;
  int interval = option_of(socket, IPPROTO_TCP, TCP_KEEPINTVL), count = option_of(socket, IPPROTO_TCP, TCP_KEEPCNT);
  NOTIFY(NOTICE_KEEP_ALIVE, socket->id, idle, interval, count, option_of(socket, IPPROTO_TCP, TCP_USER_TIMEOUT));
}

void apply_udp_options(const Socket *socket, Envelope *envelope) {
  if (!is_internet(socket) || socket->type != SOCK_DGRAM) return;
  bool is_ipv6 = envelope->has_address ? envelope->address.is_ipv6 : socket->remote.is_ipv6;
  int level = is_ipv6 ? IPPROTO_IPV6 : IPPROTO_IP;
  envelope->route.hops = option_of(socket, level, is_ipv6 ? IPV6_UNICAST_HOPS : IP_TTL);
  envelope->route.traffic_class = option_of(socket, level, is_ipv6 ? IPV6_TCLASS : IP_TOS);
  envelope->segment_size = option_of(socket, IPPROTO_UDP, UDP_SEGMENT_SIZE);
}

static long check_level(const Socket *socket, int level) {
  if (level == SOL_SOCKET) return 0;
  if (socket->family == AF_UNIX) return -EOPNOTSUPP;
  if (socket->family == AF_NETLINK) return level == SOL_NETLINK ? 0 : -ENOPROTOOPT;
  bool is_own =
      level == IPPROTO_IP || level == socket->protocol || (level == IPPROTO_IPV6 && socket->family == AF_INET6);
  return is_own ? 0 : -ENOPROTOOPT;
}

static long set_timeout(long *timeout, const struct timeval *value, socklen_t size) {
  if (size < sizeof *value) return -EINVAL;
  if (value->tv_usec < 0 || value->tv_usec >= SECOND / MICROSECOND) return -EDOM;
  // A negative time means not to wait.
  *timeout = value->tv_sec < 0 ? 1 : from_timeval(*value);
  return 0;
}

// Linux doubles the size, to allow for its own overhead. The simulator's network has further buffers of a fixed size.
static long set_buffer_size(size_t *buffer_size, unsigned wanted, unsigned lowest) {
  *buffer_size = MAX(2 * MIN(wanted, BUFFER_SIZE), lowest);
  return 0;
}

static bool is_name(const char *value, socklen_t size, const char *name) {
  size_t length = strlen(name);
  return size >= length && memcmp(value, name, length) == 0 && (size == length || value[length] == '\0');
}

// The network has no congestion, so the choice has no effect. These are the two that Linux allows by default.
static long set_congestion_control(Socket *socket, const char *value, socklen_t size) {
  if (!is_name(value, size, "reno") && !is_name(value, size, "cubic")) return -ENOENT;
  socket->options.uses_reno = is_name(value, size, "reno");
  return 0;
}

static long set_number(Socket *socket, int level, int name, int value) {
  switch (KEY(level, name)) {
  case KEY(SOL_SOCKET, SO_RCVBUF):
    return set_buffer_size(&socket->options.receive_size, value, MIN_RECEIVE_SIZE);
  case KEY(SOL_SOCKET, SO_SNDBUF):
    return set_buffer_size(&socket->options.send_size, value, MIN_SEND_SIZE);
  case KEY(SOL_SOCKET, SO_RCVLOWAT):
    return value == 0 || value == 1 ? 0 : missing_option(level, name);
  // A container lacks the capability for these.
  case KEY(SOL_SOCKET, SO_RCVBUFFORCE):
  case KEY(SOL_SOCKET, SO_SNDBUFFORCE):
    return -EPERM;
  case KEY(SOL_SOCKET, SO_DEBUG):
    return value == 0 ? 0 : -EACCES;
  case KEY(SOL_SOCKET, SO_TYPE):
  case KEY(SOL_SOCKET, SO_ERROR):
  case KEY(SOL_SOCKET, SO_SNDLOWAT):
    return -ENOPROTOOPT;
  case KEY(IPPROTO_IPV6, IPV6_V6ONLY):
    if (socket->local.port != 0) return -EINVAL;
    break;
  }
  if (!is_number_option(level, name)) return missing_option(level, name);
  return set_number_option(socket, level, name, value);
}

SYSCALL(setsockopt, int descriptor, int level, int name, const void *value, socklen_t size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error == 0) error = (int)size < 0 ? -EINVAL : check_level(socket, level);
  if (error < 0) return error;
  switch (KEY(level, name)) {
  case KEY(SOL_SOCKET, SO_RCVTIMEO):
    return set_timeout(&socket->options.receive_timeout, value, size);
  case KEY(SOL_SOCKET, SO_SNDTIMEO):
    return set_timeout(&socket->options.send_timeout, value, size);
  case KEY(SOL_SOCKET, SO_LINGER):
    // With a time above 0, `close` does not wait here. The data is delivered all the same.
    if (size < sizeof(struct linger)) return -EINVAL;
    socket->options.linger = *(struct linger *)value;
    socket->options.linger.l_onoff = socket->options.linger.l_onoff != 0;
    return 0;
  case KEY(IPPROTO_TCP, TCP_CONGESTION):
    return set_congestion_control(socket, value, size);
  case KEY(IPPROTO_TCP, TCP_ULP):
    // As without the module for TLS in the kernel, which libraries only probe for.
    return -ENOENT;
  }
  bool is_char = level == IPPROTO_IP && size > 0 && size < sizeof(int);
  if (size < sizeof(int) && !is_char) return is_number_option(level, name) ? -EINVAL : missing_option(level, name);
  error = set_number(socket, level, name, is_char ? *(uint8_t *)value : *(int *)value);
  if (error < 0) return error;
  watch_window(socket);
  apply_keep_alive(socket);
  if (socket->type == SOCK_STREAM && socket->state == CONNECTED) update_receive_window(socket);
  return 0;
}

typedef union {
  int number;
  struct linger linger;
  struct timeval time;
  struct ucred credentials;
  char name[NAME_SIZE];
} OptionValue;

// Returns the size of the value, or an error.
static long get_number(Socket *socket, int level, int name, int *number) {
  switch (KEY(level, name)) {
  case KEY(SOL_SOCKET, SO_RCVBUF):
    *number = socket->options.receive_size;
    break;
  case KEY(SOL_SOCKET, SO_SNDBUF):
    *number = socket->options.send_size;
    break;
  case KEY(SOL_SOCKET, SO_RCVLOWAT):
  case KEY(SOL_SOCKET, SO_SNDLOWAT):
    *number = 1;
    break;
  case KEY(SOL_SOCKET, SO_DEBUG):
    break;
  case KEY(SOL_SOCKET, SO_ERROR):
    *number = -take_error(socket);
    break;
  case KEY(SOL_SOCKET, SO_TYPE):
    *number = socket->is_raw ? SOCK_RAW : socket->type;
    break;
  case KEY(SOL_SOCKET, SO_DOMAIN):
    *number = socket->family;
    break;
  case KEY(SOL_SOCKET, SO_PROTOCOL):
    *number = socket->protocol;
    break;
  case KEY(SOL_SOCKET, SO_ACCEPTCONN):
    *number = socket->state == LISTENING;
    break;
  case KEY(IPPROTO_IP, IP_MTU):
    if (socket->state != CONNECTED) return -ENOTCONN;
    *number = is_own_ip(socket->remote.ip) ? LOOPBACK_MTU : ETHERNET_MTU;
    break;
  default:
    if (!is_number_option(level, name)) return missing_option(level, name);
    *number = option_of(socket, level, name);
  }
  return sizeof *number;
}

static long get_value(Socket *socket, int level, int name, OptionValue *value) {
  switch (KEY(level, name)) {
  case KEY(SOL_SOCKET, SO_LINGER):
    value->linger = socket->options.linger;
    return sizeof value->linger;
  case KEY(SOL_SOCKET, SO_RCVTIMEO):
  case KEY(SOL_SOCKET, SO_SNDTIMEO):
    value->time = to_timeval(name == SO_RCVTIMEO ? socket->options.receive_timeout : socket->options.send_timeout);
    return sizeof value->time;
  case KEY(SOL_SOCKET, SO_PEERCRED):
    value->credentials = socket->peer_credentials;
    return sizeof value->credentials;
  case KEY(SOL_SOCKET, SO_PEERSEC):
    // As without a security module.
    return -ENOPROTOOPT;
  case KEY(SOL_SOCKET, SO_BINDTODEVICE):
  case KEY(IPPROTO_IP, IP_OPTIONS):
    // These are empty, because setting them is noted as a gap.
    return 0;
  case KEY(IPPROTO_TCP, TCP_CONGESTION):
    memcpy(value->name, socket->options.uses_reno ? "reno" : "cubic", sizeof "reno");
    return sizeof value->name;
  default:
    return get_number(socket, level, name, &value->number);
  }
}

SYSCALL(getsockopt, int descriptor, int level, int name, void *to, socklen_t *size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (check_level(socket, level) < 0) return socket->family == AF_INET6 ? -ENOPROTOOPT : -EOPNOTSUPP;
  if ((int)*size < 0) return -EINVAL;
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    describe_tcp(socket, to, size);
    return 0;
  }
  OptionValue value;
  memset(&value, 0, sizeof value);
  long length = get_value(socket, level, name, &value);
  if (length < 0) return length;
  *size = MIN(*size, length);
  copy_start(to, &value, *size);
  return 0;
}
