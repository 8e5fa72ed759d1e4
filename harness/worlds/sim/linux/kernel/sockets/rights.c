// Passes descriptors over a Unix stream, with SCM_RIGHTS. Erlang starts its helper programs that way.
#include "sockets.h"

#define MAX_FILES 253

// Files that travel with some bytes of a stream.
struct Rights {
  size_t start, end; // positions in the stream
  size_t count;
  File *files[MAX_FILES];
  Rights *next;
};

static void free_rights(Rights *rights) {
  for (size_t i = 0; i < rights->count; i++) release_file(rights->files[i]);
  deallocate(rights, sizeof *rights);
}

long send_with_rights(Socket *socket, Transfer *transfer, const struct msghdr *message) {
  const struct cmsghdr *control = message->msg_control;
  bool is_rights = control->cmsg_level == SOL_SOCKET && control->cmsg_type == SCM_RIGHTS;
  bool has_more = CMSG_ALIGN(control->cmsg_len) + sizeof *control <= message->msg_controllen;
  if (!is_rights || has_more || socket->family != AF_UNIX || socket->type != SOCK_STREAM) {
    return missing("control message", control->cmsg_type, EINVAL);
  }
  size_t count = (control->cmsg_len - CMSG_LEN(0)) / sizeof(int);
  if (count > MAX_FILES) return -EINVAL;
  const int *descriptors = (int *)CMSG_DATA(control);
  for (size_t i = 0; i < count; i++) {
    if (find_file(descriptors[i]) == NULL) return -EBADF;
  }

  Rights *rights = allocate(sizeof *rights);
  for (; rights->count < count; rights->count++) {
    rights->files[rights->count] = find_file(descriptors[rights->count]);
    rights->files[rights->count]->references++;
  }
  transfer->rights = rights;
  long result = write_file(&socket->file, transfer);
  if (transfer->rights != NULL) free_rights(rights);
  return result;
}

void queue_rights(Socket *receiver, Transfer *transfer, size_t size) {
  Rights *rights = transfer->rights, **end = &receiver->rights;
  if (rights == NULL) return;
  transfer->rights = NULL;
  rights->end = receiver->bytes_read + receiver->received.size;
  rights->start = rights->end - size;
  while (*end != NULL) end = &(*end)->next;
  *end = rights;
}

void limit_to_rights(const Socket *socket, Transfer *transfer) {
  if (socket->rights != NULL) transfer->left = MIN(transfer->left, socket->rights->end - socket->bytes_read);
}

static void drop_first(Socket *socket) {
  Rights *rights = socket->rights;
  socket->rights = rights->next;
  free_rights(rights);
}

static bool has_passed_rights(const Socket *socket) {
  return socket->rights != NULL && socket->rights->start < socket->bytes_read;
}

void receive_rights(Socket *socket, struct msghdr *message, int flags) {
  size_t room = message->msg_controllen < CMSG_LEN(0) ? 0 : (message->msg_controllen - CMSG_LEN(0)) / sizeof(int);
  size_t count = has_passed_rights(socket) ? MIN(room, socket->rights->count) : 0;
  message->msg_controllen = count == 0 ? 0 : MIN(message->msg_controllen, CMSG_SPACE(count * sizeof(int)));
  if (!has_passed_rights(socket)) return;

  struct cmsghdr *control = message->msg_control;
  if (count > 0)
    *control =
        (struct cmsghdr){.cmsg_len = CMSG_LEN(count * sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  if (count < socket->rights->count) message->msg_flags |= MSG_CTRUNC;
  for (size_t i = 0; i < count; i++) {
    File *file = socket->rights->files[i];
    file->references++;
    ((int *)CMSG_DATA(control))[i] = install(file, flags & MSG_CMSG_CLOEXEC ? O_CLOEXEC : 0);
  }
  drop_first(socket);
}

void drop_passed_rights(Socket *socket) {
  while (has_passed_rights(socket)) drop_first(socket);
}

void drop_all_rights(Socket *socket) {
  while (socket->rights != NULL) drop_first(socket);
}
