// Which socket has which address.
#include "sockets.h"

// Above the range from which the simulator takes the ports of outgoing connections.
#define FIRST_FREE_PORT 61000
#define FREE_PORT_COUNT 4535

static Socket *bound;

// Whether a bound socket gets the traffic for an address.
static bool covers(const Socket *socket, const Address *address) {
  const Address *own = &socket->local;
  if (socket->family == AF_UNIX) {
    if (own->inode != 0 || address->inode != 0) return own->inode == address->inode;
    return own->name_size == address->name_size && memcmp(own->name, address->name, own->name_size) == 0;
  }
  if (own->port != address->port) return false;
  if (own->is_ipv6 == address->is_ipv6) return own->ip == INADDR_ANY || own->ip == address->ip;
  return own->is_ipv6 && own->ip == INADDR_ANY && !option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY);
}

static bool have_same_protocol(const Socket *one, const Socket *other) {
  bool have_same_family = one->family == other->family || (is_internet(one) && is_internet(other));
  return have_same_family && one->type == other->type && one->protocol == other->protocol;
}

static bool both_have(const Socket *one, const Socket *other, int option) {
  return option_of(one, SOL_SOCKET, option) && option_of(other, SOL_SOCKET, option);
}

// Linux also wants the same user for SO_REUSEPORT, but permissions are not enforced here.
static bool may_share(const Socket *socket, const Socket *other) {
  if (!is_internet(socket)) return false;
  return both_have(socket, other, SO_REUSEPORT) ||
         (both_have(socket, other, SO_REUSEADDR) && other->state != LISTENING);
}

// Accepted and closed connections do not hold their port, as if each socket had SO_REUSEADDR towards them.
bool is_taken(const Socket *socket, bool allows_sharing) {
  for (const Socket *other = bound; other != NULL; other = other->next_bound) {
    if (other == socket || !have_same_protocol(socket, other)) continue;
    bool overlaps = covers(other, &socket->local) || covers(socket, &other->local);
    if (overlaps && !(allows_sharing && may_share(socket, other))) return true;
  }
  return false;
}

static long choose_port(Socket *socket) {
  static unsigned chosen;
  for (int tries = 0; tries < FREE_PORT_COUNT; tries++) {
    socket->local.port = FIRST_FREE_PORT + chosen++ % FREE_PORT_COUNT;
    if (!is_taken(socket, false)) return 0;
  }
  return missing("more free ports than", FREE_PORT_COUNT, EADDRINUSE);
}

// A Unix socket that is bound to no name gets an abstract one of five digits.
static void choose_name(Address *address) {
  static unsigned chosen;
  address->name_size = 6;
  for (int i = 1; i < address->name_size; i++) address->name[i] = "0123456789abcdef"[chosen >> 4 * (i - 1) & 15];
  chosen++;
}

static long create_socket_file(Address *address) {
  long error = forward(SYS_mknodat, VALUES(AT_FDCWD, (long)address->name, S_IFSOCK | 0777));
  if (error < 0) return error == -EEXIST ? -EADDRINUSE : error;
  struct stat status = {};
  error = forward(SYS_newfstatat, VALUES(AT_FDCWD, (long)address->name, (long)&status));
  address->inode = status.st_ino;
  return error;
}

static long claim_local_address(Socket *socket) {
  Address *address = &socket->local;
  if (address->name[0] != '\0') return create_socket_file(address);
  if (socket->family == AF_UNIX && address->name_size == 0) choose_name(address);
  if (is_group(address)) return missing("group address", address->ip, EADDRNOTAVAIL);
  if (!is_own_ip(address->ip) && !option_of(socket, IPPROTO_IP, IP_FREEBIND)) return -EADDRNOTAVAIL;
  if (socket->family == AF_INET6 && !address->is_ipv6 && option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY)) return -EINVAL;
  if (socket->family != AF_UNIX && address->port == 0) return choose_port(socket);
  return is_taken(socket, true) ? -EADDRINUSE : 0;
}

static long bind_to(Socket *socket, Address address) {
  Address previous = socket->local;
  socket->local = address;
  long error = claim_local_address(socket);
  if (error < 0) {
    socket->local = previous;
    return error;
  }
  if (address.is_ipv6 && is_loopback(&address)) set_number_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, true);
  socket->is_bound = true;
  socket->next_bound = bound;
  bound = socket;
  if (socket->type == SOCK_DGRAM && socket->family != AF_UNIX) {
    attach_to_network(socket);
    if (is_reachable_from_outside(socket)) NOTIFY(NOTICE_BIND, socket->id, socket->local.ip, socket->local.port);
  }
  return 0;
}

long bind_if_needed(Socket *socket) {
  bool needs_address = socket->family != AF_UNIX || option_of(socket, SOL_SOCKET, SO_PASSCRED);
  return socket->is_bound || !needs_address ? 0 : bind_to(socket, socket->local);
}

void unbind(Socket *socket) {
  if (socket->is_bound) UNLINK(bound, socket, next_bound);
  socket->is_bound = false;
}

bool is_reachable_from_outside(const Socket *socket) {
  return is_internet(socket) && covers(socket, &(Address){.ip = settings.ip, .port = socket->local.port});
}

// Of the sockets that cover an address, one with the highest rank gets its traffic. Rank 0 gets none.
static int rank_of(const Socket *socket, const Address *source) {
  if (socket->type != SOCK_DGRAM && socket->state != LISTENING) return 0;
  if (!is_internet(socket)) return 1;
  bool is_connected = socket->state == CONNECTED;
  if (is_connected && (source->ip != socket->remote.ip || source->port != socket->remote.port)) return 0;
  return 1 + (socket->family == AF_INET) + 2 * (socket->local.ip != INADDR_ANY) + 4 * is_connected;
}

// With SO_REUSEPORT, the source decides among equals. Otherwise the one that was bound last wins.
Socket *find_receiver(const Socket *sender, const Address *source, const Address *address) {
  Socket *best = NULL;
  int best_rank = 0, equals = 0;
  for (Socket *socket = bound; socket != NULL; socket = socket->next_bound) {
    int rank = have_same_protocol(sender, socket) && covers(socket, address) ? rank_of(socket, source) : 0;
    if (rank == 0 || rank < best_rank) continue;
    equals = rank > best_rank ? 1 : equals + 1;
    uint64_t hash = mix_bits((uint64_t)source->ip << 32 | source->port << 16 | equals);
    if (rank > best_rank || (option_of(socket, SOL_SOCKET, SO_REUSEPORT) && hash % equals == 0)) best = socket;
    best_rank = rank;
  }
  return best;
}

bool is_bound_with_other_type(const Socket *sender, const Address *address) {
  for (const Socket *socket = bound; socket != NULL && address->inode != 0; socket = socket->next_bound) {
    if (socket->local.inode == address->inode) return socket->type != sender->type;
  }
  return false;
}

SYSCALL(bind, int descriptor, const void *given, socklen_t size) {
  Socket *socket;
  Address address;
  long error = use_socket(descriptor, &socket);
  if (error == 0) error = read_address(socket, given, size, &address);
  if (error < 0) return error;
  bool has_address =
      socket->is_bound || (is_internet(socket) ? socket->state != UNCONNECTED : socket->local.name_size > 0);
  return has_address ? -EINVAL : bind_to(socket, address);
}
