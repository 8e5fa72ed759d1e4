// The files and credentials that travel with some bytes of a Unix socket. Sockets that hold each other that way are
// never freed, which only costs memory.
#include "sockets.h"

struct Attachment {
  size_t start, end; // positions in all that the socket has received
  Rights *rights;
  struct ucred credentials;
  Attachment *next;
};

void free_rights(Rights *rights) {
  for (size_t i = 0; rights != NULL && i < rights->count; i++) release_file(rights->files[i]);
  deallocate(rights, sizeof *rights);
}

static Rights *copy_rights(const Rights *rights) {
  for (size_t i = 0; i < rights->count; i++) rights->files[i]->references++;
  return memcpy(allocate(sizeof *rights), rights, sizeof *rights);
}

static bool wants_credentials(const Socket *socket) {
  return socket != NULL && option_of(socket, SOL_SOCKET, SO_PASSCRED);
}

void add_credentials(const Socket *sender, const Socket *receiver, Envelope *envelope) {
  // A connection that is not accepted yet may still ask for them.
  bool is_wanted = wants_credentials(sender) || wants_credentials(receiver) || (receiver && receiver->is_unaccepted);
  if (is_wanted && envelope->credentials.pid == 0) envelope->credentials = current_credentials();
}

void attach(Socket *receiver, Envelope *envelope, size_t size) {
  if (envelope->rights == NULL && envelope->credentials.pid == 0) return;
  Attachment **last = &receiver->attachments;
  while (*last != NULL) last = &(*last)->next;
  size_t end = receiver->bytes_read + receiver->received.size;
  *last = allocate(sizeof **last);
  **last = (Attachment){end - size, end, envelope->rights, envelope->credentials, NULL};
  envelope->rights = NULL;
}

// A read ends after bytes that carry files, and before those of another sender if the reader wants to know that.
size_t readable_at_once(const Socket *socket, const Envelope *envelope) {
  const struct ucred *sender = envelope->credentials.pid == 0 ? NULL : &envelope->credentials;
  for (const Attachment *each = socket->attachments; each != NULL; each = each->next) {
    if (sender == NULL && each->start <= socket->bytes_read) sender = &each->credentials;
    bool is_other = sender == NULL || memcmp(sender, &each->credentials, sizeof *sender) != 0;
    if (is_other && wants_credentials(socket)) return MAX(each->start, socket->bytes_read) - socket->bytes_read;
    if (each->rights != NULL) return each->end - socket->bytes_read;
  }
  return socket->received.size;
}

static void drop_first(Socket *socket) {
  Attachment *first = socket->attachments;
  socket->attachments = first->next;
  free_rights(first->rights);
  deallocate(first, sizeof *first);
}

void detach(Socket *socket, Envelope *envelope, size_t size, bool peeks) {
  size_t end = socket->bytes_read + size;
  for (Attachment *each = socket->attachments; each != NULL && each->start < end; each = each->next) {
    envelope->credentials = each->credentials;
    if (each->rights == NULL) continue;
    ASSERT(envelope->rights == NULL);
    envelope->rights = peeks ? copy_rights(each->rights) : each->rights;
    if (!peeks) each->rights = NULL;
  }
  while (!peeks && socket->attachments != NULL && socket->attachments->end <= end) drop_first(socket);
}

void drop_attachments(Socket *socket) {
  while (socket->attachments != NULL) drop_first(socket);
}
