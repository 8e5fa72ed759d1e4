// Creates sockets, and makes them files.
#include "sockets.h"
#include <linux/netlink.h>

#define TYPE_FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)

struct SocketList all_sockets;

long receive_on(Socket *socket, Transfer *transfer, Envelope *envelope) {
  return (socket->type == SOCK_STREAM ? read_stream : read_datagram)(socket, transfer, envelope);
}

long send_on(Socket *socket, Transfer *transfer, Envelope *envelope) {
  return (socket->type == SOCK_STREAM ? write_stream : write_datagram)(socket, transfer, envelope);
}

static long read_socket(File *file, Transfer *transfer) {
  Envelope envelope = {};
  long result = receive_on((Socket *)file, transfer, &envelope);
  free_rights(envelope.rights);
  return result;
}

static long write_socket(File *file, Transfer *transfer) {
  Envelope envelope = {};
  apply_udp_options((Socket *)file, &envelope);
  return send_on((Socket *)file, transfer, &envelope);
}

static bool has_room_to_send(Socket *socket) {
  return socket->type == SOCK_STREAM ? has_room_in_stream(socket) : has_room_for_datagram(socket, socket->peer);
}

static unsigned poll_socket(File *file) {
  Socket *socket = (Socket *)file;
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
  // Linux fails with EINVAL, which no program waits for.
  if (socket->state == LISTENING) return 0;
  return socket->type == SOCK_STREAM ? socket->received.size : next_datagram_size(socket);
}

static void release_socket(File *file) {
  Socket *socket = (Socket *)file;
  disconnect(socket);
  unbind(socket);
  if (socket->family == AF_UNIX && socket->type == SOCK_DGRAM) leave_senders(socket);
  LIST_REMOVE(socket, in_all);
  drop_attachments(socket);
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
  if (is_internet(socket)) socket->protocol = type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  socket->local.is_ipv6 = family == AF_INET6;
  socket->peer_credentials = (struct ucred){0, -1, -1};
  LIST_INSERT_HEAD(&all_sockets, socket, in_all);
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

static long check_internet_kind(int type, int protocol) {
  if (type == SOCK_RAW || type == SOCK_PACKET) return missing("type", type, ESOCKTNOSUPPORT);
  if (protocol == IPPROTO_ICMP || protocol == IPPROTO_ICMPV6 || protocol == IPPROTO_SCTP || protocol == IPPROTO_UDPLITE)
    return missing("protocol", protocol, EPROTONOSUPPORT);
  if (type != SOCK_STREAM && type != SOCK_DGRAM) return -ESOCKTNOSUPPORT;
  // That includes Multipath TCP, which is newer than the kernel that programs see.
  return protocol == 0 || protocol == (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP) ? 0 : -EPROTONOSUPPORT;
}

static long check_kind(int family, int type, int protocol) {
  if (family <= AF_UNSPEC || family > AF_XDP) return -EAFNOSUPPORT;
  if (type < 0 || type > SOCK_PACKET) return -EINVAL;
  switch (family) {
  case AF_UNIX:
    if (protocol != 0 && protocol != PF_UNIX) return -EPROTONOSUPPORT;
    return type == SOCK_STREAM || type == SOCK_DGRAM || type == SOCK_RAW || type == SOCK_SEQPACKET ? 0
                                                                                                   : -ESOCKTNOSUPPORT;
  case AF_INET:
  case AF_INET6:
    return check_internet_kind(type, protocol);
  case AF_NETLINK:
    if (type != SOCK_DGRAM && type != SOCK_RAW) return -ESOCKTNOSUPPORT;
    if (protocol == NETLINK_ROUTE || protocol == NETLINK_SOCK_DIAG) return 0;
    // `su` and `sudo` take this error for a kernel without auditing, which a container may not use anyway.
    return protocol == NETLINK_AUDIT ? -EPROTONOSUPPORT : missing("netlink protocol", protocol, EPROTONOSUPPORT);
  default:
    return missing("address family", family, EAFNOSUPPORT);
  }
}

static Socket *create_of_kind(int family, int type, int protocol, int flags) {
  Socket *socket = create_socket(family, type == SOCK_RAW ? SOCK_DGRAM : type, flags);
  if (family != AF_NETLINK) return socket;
  socket->protocol = protocol;
  socket->is_raw = type == SOCK_RAW;
  return socket;
}

SYSCALL(socket, int family, int type_and_flags, int protocol) {
  int type = type_and_flags & ~TYPE_FLAGS, flags = type_and_flags & TYPE_FLAGS;
  long error = check_kind(family, type, protocol);
  return error < 0 ? error : install(&create_of_kind(family, type, protocol, flags)->file, flags);
}

SYSCALL(socketpair, int family, int type_and_flags, int protocol, int descriptors[2]) {
  int type = type_and_flags & ~TYPE_FLAGS, flags = type_and_flags & TYPE_FLAGS;
  long error = check_kind(family, type, protocol);
  if (error < 0) return error;
  if (family != AF_UNIX) return -EOPNOTSUPP;
  Socket *one = create_of_kind(family, type, protocol, flags), *other = create_of_kind(family, type, protocol, flags);
  one->peer_credentials = other->peer_credentials = current_credentials();
  join(one, other);
  return install_pair(&one->file, &other->file, flags, descriptors);
}
