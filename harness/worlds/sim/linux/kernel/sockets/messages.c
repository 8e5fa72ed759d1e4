// The forms of send and recv.
#include "sockets.h"

#define SEND_FLAGS (MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE | MSG_EOR | MSG_CONFIRM | MSG_DONTROUTE | MSG_WAITALL)
#define RECEIVE_FLAGS (MSG_DONTWAIT | MSG_NOSIGNAL | MSG_PEEK | MSG_WAITALL | MSG_TRUNC | MSG_CMSG_CLOEXEC)

static long send_message(Socket *socket, const struct msghdr *message, int flags) {
  if (flags & ~SEND_FLAGS) return missing("flags", flags & ~SEND_FLAGS, EOPNOTSUPP);
  Transfer transfer;
  Address destination;
  long error = begin_transfer(&transfer, message->msg_iov, message->msg_iovlen);
  transfer.flags = flags;
  if (error == 0 && socket->type == SOCK_DGRAM && message->msg_name != NULL && message->msg_namelen > 0) {
    error = read_destination(socket, message->msg_name, message->msg_namelen, &destination);
    transfer.address = &destination;
  }
  if (error < 0) return error;
  if (CMSG_FIRSTHDR(message) != NULL) return send_with_rights(socket, &transfer, message);
  return write_file(&socket->file, &transfer);
}

static long receive_message(Socket *socket, struct msghdr *message, int flags) {
  if (flags & MSG_ERRQUEUE) return -EAGAIN;
  if (flags & ~RECEIVE_FLAGS) return missing("flags", flags & ~RECEIVE_FLAGS, EOPNOTSUPP);
  Transfer transfer;
  Address source = {0};
  long result = begin_transfer(&transfer, message->msg_iov, message->msg_iovlen);
  transfer.flags = flags;
  transfer.address = &source;
  if (result == 0) result = socket->file.type->read(&socket->file, &transfer);
  if (result < 0) return result;

  if (socket->type == SOCK_STREAM || (socket->family == AF_UNIX && source.name_size == 0)) {
    message->msg_namelen = 0;
  } else {
    write_address(socket, &source, message->msg_name, &message->msg_namelen);
  }
  message->msg_flags = transfer.is_truncated ? MSG_TRUNC : 0;
  receive_rights(socket, message, flags);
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
  if (address != NULL) *address_size = message.msg_namelen;
  return result;
}

SYSCALL(sendmmsg, int descriptor, struct mmsghdr *messages, unsigned count, int flags) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  for (long sent = 0; sent < count; sent++) {
    long result = send_message(socket, &messages[sent].msg_hdr, flags);
    if (result < 0) return sent > 0 ? sent : result;
    messages[sent].msg_len = result;
  }
  return count;
}

SYSCALL(recvmmsg, int descriptor, struct mmsghdr *messages, unsigned count, int flags, const struct timespec *timeout) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  Deadline deadline = after_timespec(timeout);
  for (long received = 0; received < count; received++) {
    long result = receive_message(socket, &messages[received].msg_hdr, flags & ~MSG_WAITFORONE);
    if (result < 0) return received > 0 ? received : result;
    messages[received].msg_len = result;
    // As in Linux, the timeout is checked only after a message.
    if (time_left(deadline) == 0) return received + 1;
    if (flags & MSG_WAITFORONE) flags |= MSG_DONTWAIT;
  }
  return count;
}
