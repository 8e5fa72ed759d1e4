// The socket options whose value is a number. Each group says what its options do here.
#include "sockets.h"
#include <linux/netlink.h>
#include <netinet/tcp.h>

typedef struct {
  int level, name, initial;
  // A value outside this range is invalid. If both are 0, any value but 0 means 1.
  int lowest, highest;
} Option;

#define FLAG(initial) initial, 0, 0
#define ANY(initial) initial, INT_MIN, INT_MAX

static const Option options[] = {
    // These work as in Linux. The simulator's network does not carry the number of hops or the traffic class, so a
    // datagram from another node has the defaults. Only datagrams get a time.
    {SOL_SOCKET, SO_REUSEADDR, FLAG(0)},
    {SOL_SOCKET, SO_REUSEPORT, FLAG(0)},
    {SOL_SOCKET, SO_KEEPALIVE, FLAG(0)},
    {SOL_SOCKET, SO_PASSCRED, FLAG(0)},
    {SOL_SOCKET, SO_TIMESTAMP, FLAG(0)},
    {SOL_SOCKET, SO_TIMESTAMPNS, FLAG(0)},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200, 1, 32767},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75, 1, 32767},
    {IPPROTO_TCP, TCP_KEEPCNT, 9, 1, 127},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, 0, 0, INT_MAX},
    {IPPROTO_UDP, UDP_SEGMENT_SIZE, 0, 0, UINT16_MAX},
    {IPPROTO_IP, IP_TOS, ANY(0)},
    {IPPROTO_IP, IP_TTL, DEFAULT_HOPS, -1, 255},
    {IPPROTO_IP, IP_FREEBIND, FLAG(0)},
    {IPPROTO_IP, IP_PKTINFO, FLAG(0)},
    {IPPROTO_IP, IP_RECVTTL, FLAG(0)},
    {IPPROTO_IP, IP_RECVTOS, FLAG(0)},
    {IPPROTO_IPV6, IPV6_V6ONLY, FLAG(0)},
    {IPPROTO_IPV6, IPV6_TCLASS, 0, -1, 255},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, DEFAULT_HOPS, -1, 255},
    {IPPROTO_IPV6, IPV6_RECVPKTINFO, FLAG(0)},
    {IPPROTO_IPV6, IPV6_RECVHOPLIMIT, FLAG(0)},
    {IPPROTO_IPV6, IPV6_RECVTCLASS, FLAG(0)},
    // The socket gets the error. Reading its details with MSG_ERRQUEUE is noted as a gap.
    {IPPROTO_IP, IP_RECVERR, FLAG(0)},
    {IPPROTO_IPV6, IPV6_RECVERR, FLAG(0)},

    // No effect: they choose how bytes are cut into packets and when those leave. Here the seed cuts them, they leave
    // at once, and a datagram of any size arrives whole.
    {IPPROTO_TCP, TCP_NODELAY, FLAG(0)},
    {IPPROTO_TCP, TCP_CORK, FLAG(0)},
    {IPPROTO_TCP, TCP_QUICKACK, FLAG(1)},
    {IPPROTO_TCP, TCP_MAXSEG, 1448, 0, 32767},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT, ANY(0)},
    {IPPROTO_TCP, TCP_WINDOW_CLAMP, ANY(0)},
    {IPPROTO_UDP, UDP_MERGE_SEGMENTS, FLAG(0)},
    {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT, 0, IP_PMTUDISC_OMIT},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_WANT, 0, IPV6_PMTUDISC_OMIT},
    {IPPROTO_IPV6, IPV6_DONTFRAG, FLAG(0)},
    // No effect: they are for routing rules, queues and processors, of which a node has no choice.
    {SOL_SOCKET, SO_PRIORITY, ANY(0)},
    {SOL_SOCKET, SO_DONTROUTE, FLAG(0)},
    {SOL_SOCKET, SO_MARK, ANY(0)},
    {SOL_SOCKET, SO_INCOMING_CPU, ANY(-1)},
    {SOL_SOCKET, SO_INCOMING_NAPI_ID, ANY(0)},
    // No effect: a container's servers have Fast Open turned off, so every connection begins with a handshake.
    {IPPROTO_TCP, TCP_FASTOPEN, 0, 0, INT_MAX},
    {IPPROTO_TCP, TCP_FASTOPEN_CONNECT, 0, 0, 1},
    // No effect: Linux too lets a connection without data be accepted in the end, so programs expect one.
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, ANY(0)},
    // No effect: they save ports, and a closed connection does not keep its port here.
    {IPPROTO_TCP, TCP_LINGER2, ANY(60)},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, FLAG(0)},
    // No effect: sending urgent data, a broadcast or a multicast is noted as a gap, and so is joining a group.
    {SOL_SOCKET, SO_OOBINLINE, FLAG(0)},
    {SOL_SOCKET, SO_BROADCAST, FLAG(0)},
    {IPPROTO_IP, IP_MULTICAST_ALL, FLAG(1)},
    {IPPROTO_IP, IP_MULTICAST_LOOP, FLAG(1)},
    {IPPROTO_IP, IP_MULTICAST_TTL, 1, -1, 255},
    {IPPROTO_IPV6, IPV6_MULTICAST_ALL, FLAG(1)},
    {IPPROTO_IPV6, IPV6_MULTICAST_LOOP, FLAG(1)},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 1, -1, 255},
    // No effect: they add optional text to errors, and let the kernel filter a list that programs filter again.
    {SOL_NETLINK, NETLINK_EXT_ACK, FLAG(0)},
    {SOL_NETLINK, NETLINK_GET_STRICT_CHK, FLAG(0)},
};
_Static_assert(COUNT_OF(options) <= MAX_OPTIONS, "a socket has no room for all options");

static int index_of(int level, int name) {
  for (size_t i = 0; i < COUNT_OF(options); i++) {
    if (options[i].level == level && options[i].name == name) return i;
  }
  return -1;
}

void set_default_options(Socket *socket) {
  for (size_t i = 0; i < COUNT_OF(options); i++) socket->options.numbers[i] = options[i].initial;
  // Linux starts TCP with less and then grows it, unless the program has set a size.
  socket->options.receive_size = socket->options.send_size = BUFFER_SIZE;
}

bool is_number_option(int level, int name) {
  return index_of(level, name) >= 0;
}

int option_of(const Socket *socket, int level, int name) {
  int index = index_of(level, name);
  ASSERT(index >= 0);
  return socket->options.numbers[index];
}

long set_number_option(Socket *socket, int level, int name, int value) {
  int index = index_of(level, name);
  ASSERT(index >= 0);
  const Option *option = &options[index];
  if (option->lowest == option->highest) {
    value = value != 0;
  } else if (value < option->lowest || value > option->highest) {
    return -EINVAL;
  }
  socket->options.numbers[index] = value == -1 && option->lowest == -1 ? option->initial : value;
  return 0;
}
