// How Unix sockets find each other, and wait for room.
#include "sockets.h"

struct ucred current_credentials(void) {
  return (struct ucred){current->process->id, forward(SYS_geteuid, VALUES(0)), forward(SYS_getegid, VALUES(0))};
}

long find_unix_receiver(const Socket *sender, const Address *address, Socket **receiver) {
  *receiver = find_receiver(sender, &sender->local, address);
  if (*receiver == NULL) return is_bound_with_other_type(sender, address) ? -EPROTOTYPE : -ECONNREFUSED;
  // A connected datagram socket takes nothing from others.
  return (*receiver)->state == CONNECTED && (*receiver)->peer != sender ? -EPERM : 0;
}

void await_room(Socket *sender, Socket *receiver) {
  sender->awaited = receiver;
  receiver->is_awaited = true;
}

void announce_room(Socket *receiver) {
  if (!receiver->is_awaited) return;
  receiver->is_awaited = false;
  for (Socket *sender = LIST_FIRST(&all_sockets); sender != NULL; sender = LIST_NEXT(sender, in_all)) {
    if (sender->awaited != receiver) continue;
    sender->awaited = NULL;
    announce(&sender->file, WRITABLE);
  }
}

void leave_senders(const Socket *receiver) {
  for (Socket *sender = LIST_FIRST(&all_sockets); sender != NULL; sender = LIST_NEXT(sender, in_all)) {
    if (sender->peer != receiver) continue;
    sender->peer = NULL;
    announce(&sender->file, WRITABLE);
  }
}

static long connect_to_listener(Socket *socket, const Address *address) {
  struct ucred credentials = current_credentials();
  Deadline deadline = deadline_of(socket->options.send_timeout);
  Socket *listener;
  for (;;) {
    long error = find_unix_receiver(socket, address, &listener);
    if (error < 0) return error;
    if (has_room_in_backlog(listener)) break;
    await_room(socket, listener);
    error = await_file(&socket->file, 0, deadline);
    if (error < 0) return error;
  }
  if (socket->state != UNCONNECTED) return socket->state == LISTENING ? -EINVAL : -EISCONN;
  Socket *server = queue_connection(listener, &listener->local, &socket->local);
  server->peer_credentials = credentials;
  socket->peer_credentials = listener->peer_credentials;
  socket->remote = listener->local;
  join(socket, server);
  announce(&socket->file, WRITABLE);
  return 0;
}

long connect_unix(Socket *socket, const Address *address) {
  long error = bind_if_needed(socket);
  if (error < 0) return error;
  if (socket->type != SOCK_DGRAM) return connect_to_listener(socket, address);
  Socket *receiver;
  error = find_unix_receiver(socket, address, &receiver);
  if (error < 0) return error;
  socket->peer = receiver;
  socket->remote = receiver->local;
  socket->state = CONNECTED;
  return 0;
}
