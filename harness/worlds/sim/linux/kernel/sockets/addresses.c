// Converts the addresses of each family.
#include "sockets.h"
#include <linux/netlink.h>

#define NAME_OFFSET offsetof(struct sockaddr_un, sun_path)
// The third word of `::ffff:1.2.3.4`.
#define MAPPED_MARK __builtin_bswap32(0xffff)

bool is_loopback(const Address *address) {
  return address->ip >> 24 == IN_LOOPBACKNET;
}

bool is_group(const Address *address) {
  return address->ip >= INADDR_UNSPEC_GROUP || address->ip == (settings.ip | 0xff);
}

bool is_own_ip(uint32_t ip) {
  return ip == INADDR_ANY || ip == settings.ip || ip >> 24 == IN_LOOPBACKNET;
}

long read_ipv6_address(const struct in6_addr *ip, Address *address) {
  address->ip = __builtin_bswap32(ip->s6_addr32[3]);
  if (ip->s6_addr[0] == 0xff) return missing("IPv6 group address", address->ip, EADDRNOTAVAIL);
  if (ip->s6_addr32[0] != 0 || ip->s6_addr32[1] != 0) return -EADDRNOTAVAIL;
  if (ip->s6_addr32[2] == MAPPED_MARK) return 0;
  if (ip->s6_addr32[2] != 0 || address->ip > 1) return -EADDRNOTAVAIL;
  address->is_ipv6 = true;
  address->ip = address->ip == 1 ? INADDR_LOOPBACK : INADDR_ANY;
  return 0;
}

struct in6_addr to_ipv6(const Address *address) {
  struct in6_addr ip = {};
  ip.s6_addr32[2] = address->is_ipv6 ? 0 : MAPPED_MARK;
  ip.s6_addr32[3] = __builtin_bswap32(address->is_ipv6 ? is_loopback(address) : address->ip);
  return ip;
}

static long read_ipv4(const struct sockaddr_in *from, socklen_t size, Address *address) {
  if (size < sizeof *from) return -EINVAL;
  if (from->sin_family != AF_INET) return -EAFNOSUPPORT;
  address->ip = __builtin_bswap32(from->sin_addr.s_addr);
  address->port = __builtin_bswap16(from->sin_port);
  return 0;
}

static long read_ipv6(const struct sockaddr_in6 *from, socklen_t size, Address *address) {
  if (size < offsetof(struct sockaddr_in6, sin6_scope_id)) return -EINVAL;
  if (from->sin6_family != AF_INET6) return -EAFNOSUPPORT;
  address->port = __builtin_bswap16(from->sin6_port);
  return read_ipv6_address(&from->sin6_addr, address);
}

// The groups are left out, because no interface, address or route ever changes.
static long read_netlink(const struct sockaddr_nl *from, socklen_t size, Address *address) {
  if (size < sizeof *from || from->nl_family != AF_NETLINK) return -EINVAL;
  address->port = from->nl_pid;
  return 0;
}

static long read_name(const struct sockaddr_un *from, socklen_t size, Address *address) {
  if (size < NAME_OFFSET || size > sizeof *from || from->sun_family != AF_UNIX) return -EINVAL;
  memcpy(address->name, from->sun_path, size - NAME_OFFSET);
  address->name_size = address->name[0] == '\0' ? size - NAME_OFFSET : strlen(address->name) + 1;
  return 0;
}

long read_address(const Socket *socket, const void *from, socklen_t size, Address *address) {
  *address = (Address){0};
  if (size > sizeof(struct sockaddr_storage)) return -EINVAL;
  if (from == NULL) return -EFAULT;
  switch (socket->family) {
  case AF_INET:
    return read_ipv4(from, size, address);
  case AF_INET6:
    if (socket->type == SOCK_DGRAM && *(sa_family_t *)from == AF_INET) return read_ipv4(from, size, address);
    return read_ipv6(from, size, address);
  case AF_UNIX:
    return read_name(from, size, address);
  default:
    return read_netlink(from, size, address);
  }
}

static long check_route(const Socket *socket, Address *address) {
  if (is_group(address)) return missing("group address", address->ip, ENETUNREACH);
  if (address->ip == INADDR_ANY) address->ip = INADDR_LOOPBACK;
  const Address *local = &socket->local;
  if (socket->family == AF_INET6 && !address->is_ipv6 && option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY))
    return -ENETUNREACH;
  if (address->is_ipv6 && !local->is_ipv6) return -EAFNOSUPPORT;
  return is_loopback(local) && !is_own_ip(address->ip) ? -EINVAL : 0;
}

long read_destination(const Socket *socket, const void *from, socklen_t size, Address *address) {
  long error = read_address(socket, from, size, address);
  if (error < 0) return error == -EADDRNOTAVAIL ? -ENETUNREACH : error;
  if (is_internet(socket)) return check_route(socket, address);
  if (socket->family == AF_NETLINK) return address->port == 0 ? 0 : missing("netlink port", address->port, EPERM);
  if (address->name_size == 0) return -EINVAL;
  if (address->name[0] == '\0') return 0;
  struct stat status = {};
  error = forward(SYS_newfstatat, VALUES(AT_FDCWD, (long)address->name, (long)&status));
  address->inode = status.st_ino;
  return error;
}

long write_address(const Socket *socket, const Address *address, void *to, socklen_t *size) {
  if (to == NULL) return 0;
  if ((int)*size < 0) return -EINVAL;
  union {
    struct sockaddr_storage any;
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
    struct sockaddr_nl netlink;
  } result;
  memset(&result, 0, sizeof result);
  result.any.ss_family = socket->family;
  socklen_t length;
  switch (socket->family) {
  case AF_INET:
    length = sizeof result.ipv4;
    result.ipv4.sin_port = __builtin_bswap16(address->port);
    result.ipv4.sin_addr.s_addr = __builtin_bswap32(address->ip);
    break;
  case AF_INET6:
    length = sizeof result.ipv6;
    result.ipv6.sin6_port = __builtin_bswap16(address->port);
    result.ipv6.sin6_addr = to_ipv6(address);
    break;
  case AF_UNIX:
    length = NAME_OFFSET + address->name_size;
    copy_start((char *)&result + NAME_OFFSET, address->name, address->name_size);
    break;
  default:
    length = sizeof result.netlink;
    result.netlink.nl_pid = address->port;
  }
  copy_start(to, &result, MIN(*size, length));
  *size = length;
  return 0;
}

Address source_for(const Socket *socket, const Address *destination) {
  Address source = socket->local;
  if (is_internet(socket) && source.ip == INADDR_ANY) {
    source.ip = is_loopback(destination) ? INADDR_LOOPBACK : settings.ip;
    source.is_ipv6 = destination->is_ipv6;
  }
  return source;
}

Address local_address_of(const Socket *socket) {
  bool has_remote = socket->state != UNCONNECTED && socket->state != LISTENING;
  return has_remote ? source_for(socket, &socket->remote) : socket->local;
}

SYSCALL(getsockname, int descriptor, void *address, socklen_t *size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  Address local = local_address_of(socket);
  return write_address(socket, &local, address, size);
}

SYSCALL(getpeername, int descriptor, void *address, socklen_t *size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (socket->state != CONNECTED && socket->family != AF_NETLINK) return -ENOTCONN;
  return write_address(socket, &socket->remote, address, size);
}
