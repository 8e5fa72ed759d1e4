// Creates sockets, and makes them files.
#include "sockets.h"
#include <linux/netlink.h>

#define TYPE_FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)

static long read_socket(File *file, Transfer *transfer) {
  Socket *socket = (Socket *)file;
  return socket->type == SOCK_STREAM ? read_stream(socket, transfer) : read_datagram(socket, transfer);
}

static long write_socket(File *file, Transfer *transfer) {
  Socket *socket = (Socket *)file;
  return socket->type == SOCK_STREAM ? write_stream(socket, transfer) : write_datagram(socket, transfer);
}

static unsigned poll_socket(File *file) {
  const Socket *socket = (Socket *)file;
  unsigned events = socket->received.size > 0 ? READABLE : 0;
  if (socket->state == LISTENING || socket->state == CONNECTING) return events;
  if (socket->error != 0) events |= POLLERR;
  if (socket->is_read_shut) events |= READABLE | POLLRDHUP;
  if (socket->is_read_shut && socket->is_write_shut) events |= POLLHUP;
  if (socket->state == UNCONNECTED && socket->type != SOCK_DGRAM) events |= POLLHUP;
  if (socket->is_write_shut || has_room_to_send(socket)) events |= WRITABLE;
  return events;
}

static size_t unread_in_socket(File *file) {
  const Socket *socket = (Socket *)file;
  if (socket->state == LISTENING) return 0;
  return socket->type == SOCK_STREAM ? socket->received.size : next_datagram_size(socket);
}

static void release_socket(File *file) {
  Socket *socket = (Socket *)file;
  disconnect(socket);
  unbind(socket);
  drop_all_rights(socket);
  buffer_free(&socket->received);
}

static const FileType socket_type = {
    .size = sizeof(Socket),
    .mode = S_IFSOCK,
    .read = read_socket,
    .write = write_socket,
    .poll = poll_socket,
    .unread = unread_in_socket,
    .release = release_socket,
};

Socket *create_socket(int family, int type, int flags) {
  Socket *socket = create_file(&socket_type, O_RDWR | flags);
  socket->family = family;
  socket->type = type;
  socket->local.is_ipv6 = family == AF_INET6;
  set_default_options(socket);
  return socket;
}

long use_socket(int descriptor, Socket **socket) {
  File *file = use_file(descriptor);
  if (file == NULL) return -EBADF;
  *socket = (Socket *)file;
  return file->type == &socket_type ? 0 : -ENOTSOCK;
}

bool is_internet(const Socket *socket) {
  return socket->family == AF_INET || socket->family == AF_INET6;
}

long take_error(Socket *socket) {
  int error = socket->error;
  socket->error = 0;
  return -error;
}

Deadline deadline_of(long timeout) {
  return timeout == 0 ? NEVER : after(timeout);
}

static long check_kind(int family, int type, int protocol) {
  if (type < SOCK_STREAM || type > SOCK_PACKET) return -EINVAL;
  switch (family) {
  case AF_UNIX:
    return type == SOCK_STREAM || type == SOCK_DGRAM || type == SOCK_SEQPACKET ? 0 : -ESOCKTNOSUPPORT;
  case AF_INET:
  case AF_INET6:
    if (type != SOCK_STREAM && type != SOCK_DGRAM) return missing("type", type, ESOCKTNOSUPPORT);
    if (protocol == IPPROTO_ICMP || protocol == IPPROTO_SCTP) return missing("protocol", protocol, EPROTONOSUPPORT);
    return protocol == 0 || protocol == (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP) ? 0 : -EPROTONOSUPPORT;
  case AF_NETLINK:
    return protocol == NETLINK_ROUTE ? 0 : missing("netlink protocol", protocol, EPROTONOSUPPORT);
  default:
    return missing("address family", family, EAFNOSUPPORT);
  }
}

SYSCALL(socket, int family, int type_and_flags, int protocol) {
  int type = type_and_flags & ~TYPE_FLAGS, flags = type_and_flags & TYPE_FLAGS;
  long error = check_kind(family, type, protocol);
  if (error < 0) return error;
  Socket *socket = create_socket(family, family == AF_NETLINK ? SOCK_DGRAM : type, flags);
  return install(&socket->file, flags);
}

SYSCALL(socketpair, int family, int type_and_flags, int protocol, int descriptors[2]) {
  int type = type_and_flags & ~TYPE_FLAGS, flags = type_and_flags & TYPE_FLAGS;
  long error = family == AF_UNIX ? check_kind(family, type, protocol) : -EOPNOTSUPP;
  if (error < 0) return error;
  Socket *one = create_socket(family, type, flags), *other = create_socket(family, type, flags);
  join(one, other);
  return install_pair(&one->file, &other->file, flags, descriptors);
}
