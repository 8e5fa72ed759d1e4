// The forms of send and recv.
#include "sockets.h"

// These only tell Linux when and by which route to send.
#define HINTS (MSG_MORE | MSG_EOR | MSG_CONFIRM | MSG_DONTROUTE)
// Linux takes no notice of a flag that is for the other direction.
#define KNOWN_FLAGS                                                                                                    \
  (HINTS | MSG_DONTWAIT | MSG_NOSIGNAL | MSG_FASTOPEN | MSG_PEEK | MSG_WAITALL | MSG_TRUNC | MSG_CMSG_CLOEXEC)

static long begin_message(Transfer *transfer, const struct msghdr *message, int flags) {
  if (flags & ~KNOWN_FLAGS) return missing("flags", flags & ~KNOWN_FLAGS, EOPNOTSUPP);
  if (message->msg_iovlen > UIO_MAXIOV) return -EMSGSIZE;
  long error = begin_transfer(transfer, message->msg_iov, message->msg_iovlen);
  transfer->flags = flags;
  return error;
}

static long use_destination(Socket *socket, const struct msghdr *message, int flags, Envelope *envelope) {
  if (message->msg_name == NULL || message->msg_namelen == 0) return 0;
  if (socket->family == AF_UNIX && socket->type == SOCK_STREAM)
    return socket->state == CONNECTED ? -EISCONN : -EOPNOTSUPP;
  bool connects = is_internet(socket) && socket->type == SOCK_STREAM && (flags & MSG_FASTOPEN);
  if (socket->type != SOCK_DGRAM && !connects) return 0;
  long error = read_destination(socket, message->msg_name, message->msg_namelen, &envelope->address);
  envelope->has_address = true;
  return error == 0 && connects ? connect_tcp(socket, &envelope->address, flags) : error;
}

static long send_message(Socket *socket, const struct msghdr *message, int flags) {
  Transfer transfer;
  Envelope envelope = {};
  long result = begin_message(&transfer, message, flags);
  if (result == 0) result = use_destination(socket, message, flags, &envelope);
  apply_udp_options(socket, &envelope);
  if (result == 0) result = read_control_messages(socket, message, &envelope);
  if (result == 0) result = send_on(socket, &transfer, &envelope);
  free_rights(envelope.rights);
  return result;
}

static long write_source(const Socket *socket, struct msghdr *message, const Envelope *envelope) {
  const Address *source = envelope->has_address ? &envelope->address : &socket->remote;
  if (socket->family == AF_UNIX ? source->name_size > 0 : envelope->has_address)
    return write_address(socket, source, message->msg_name, &message->msg_namelen);
  message->msg_namelen = 0;
  return 0;
}

static long receive_message(Socket *socket, struct msghdr *message, int flags) {
  if (flags & MSG_ERRQUEUE) return socket->has_queued_error ? missing("flags", MSG_ERRQUEUE, EAGAIN) : -EAGAIN;
  Transfer transfer;
  Envelope envelope = {};
  long result = begin_message(&transfer, message, flags);
  if (result == 0) result = receive_on(socket, &transfer, &envelope);
  if (result >= 0) {
    if (write_source(socket, message, &envelope) < 0) result = -EINVAL;
    message->msg_flags = (envelope.is_truncated ? MSG_TRUNC : 0) | (flags & MSG_CMSG_CLOEXEC);
    write_control_messages(socket, message, &envelope, flags);
  }
  free_rights(envelope.rights);
  return result;
}

SYSCALL(sendmsg, int descriptor, const struct msghdr *message, int flags) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  return error < 0 ? error : send_message(socket, message, flags);
}

SYSCALL(recvmsg, int descriptor, struct msghdr *message, int flags) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  return error < 0 ? error : receive_message(socket, message, flags);
}

SYSCALL(sendto, int descriptor, void *bytes, size_t size, int flags, void *address, socklen_t address_size) {
  struct iovec part = {bytes, size};
  struct msghdr message = {.msg_name = address, .msg_namelen = address_size, .msg_iov = &part, .msg_iovlen = 1};
  return sys_sendmsg(descriptor, &message, flags);
}

SYSCALL(recvfrom, int descriptor, void *bytes, size_t size, int flags, void *address, socklen_t *address_size) {
  struct iovec part = {bytes, size};
  struct msghdr message = {.msg_name = address, .msg_iov = &part, .msg_iovlen = 1};
  if (address != NULL) message.msg_namelen = *address_size;
  long result = sys_recvmsg(descriptor, &message, flags);
  if (address != NULL && result >= 0) *address_size = message.msg_namelen;
  return result;
}

SYSCALL(sendmmsg, int descriptor, struct mmsghdr *messages, unsigned count, int flags) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  count = MIN(count, UIO_MAXIOV);
  for (long sent = 0; sent < count; sent++) {
    long result = send_message(socket, &messages[sent].msg_hdr, flags);
    if (result < 0) return sent > 0 ? sent : result;
    messages[sent].msg_len = result;
  }
  return count;
}

SYSCALL(recvmmsg, int descriptor, struct mmsghdr *messages, unsigned count, int flags, struct timespec *timeout) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (!is_valid_time(timeout)) return -EINVAL;
  Deadline deadline = after_timespec(timeout);
  for (long received = 0; received < count; received++) {
    long result = receive_message(socket, &messages[received].msg_hdr, flags & ~MSG_WAITFORONE);
    // The next call reports an error that follows a message.
    if (result < 0 && received > 0 && result != -EAGAIN && result != -EINTR && result != -ERESTARTSYS)
      socket->error = -result;
    if (result < 0) return received > 0 ? received : result;
    if (timeout != NULL) *timeout = to_timespec(time_left(deadline));
    messages[received].msg_len = result;
    // As in Linux, the timeout is checked only after a message.
    if (time_left(deadline) == 0) return received + 1;
    if (flags & MSG_WAITFORONE) flags |= MSG_DONTWAIT;
  }
  return count;
}
