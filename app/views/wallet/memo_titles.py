"""The titles of a column of memos. Memos are public, so a column with any other title is not sent."""

from typing import Final

_FOREIGN_MEMO: Final = (
    r"verwendungszweck|zweck|betreff|nachricht|motif|libellé|référence|concepto|causale|omschrijving|tytuł|назначение|"
    r"メモ|备注|메모"
)
_FOREIGN_REMARK: Final = r"notiz|kommentar|bemerkung|nota"
MEMO: Final = rf"memos?|message|reference|ref|purpose|{_FOREIGN_MEMO}"
REMARK: Final = rf"notes?|comments?|description|reason|remarks?|details|text|for|{_FOREIGN_REMARK}"
_ENGLISH_THIRD_MEMO: Final = (
    "subject|label|what|why|invoices?|items?|info|information|desc|descr|descriptions|detail|references|"
    "messages|msg|narrative|narration|particulars|remittance|explanation|occasion|regarding|re|concept"
)
_THIRD_MEMOS: Final = {
    "German": "(zahlungs)?(referenz|grund|zweck)|beschreibung|buchungstext|mitteilung(en)?|(an|be)merkung(en)?|notizen|"
    "kommentare|hinweis|vermerk|verwendung|bezeichnung|anlass|wofür|rechnung(snummer|snr)?|artikel",
    "French": "objet|communication|commentaires?|remarques?|observations?|intitulé|désignation|raison|texte|facture",
    "Spanish": "referencia|descripción|comentarios?|notas|observación|observaciones|motivo|mensaje|asunto|detalles?|"
    "glosa|texto|factura",
    "Italian": "descrizione|comment[oi]|messaggio|riferimento|oggetto|osservazioni|annotazioni|dettaglio?|fattura",
    "Portuguese": "descrição|descritivo|observação|observações|obs|mensagem|assunto|detalhes?|histórico|fatura",
    "Dutch": "opmerking(en)?|mededeling(en)?|beschrijving|notities?|bericht|(betalings)?kenmerk|referentie|toelichting|"
    "commentaar|onderwerp|reden|factuur",
    "Swedish": "meddelande|beskrivning|anteckning(ar)?|anmärkning|notering|referens|kommentarer|ändamål|faktura",
    "Danish and Norwegian": "melding|besked|meddelelse|beskrivelse|merknad(er)?|bemærkning(er)?|notat(er)?|referanse|"
    "tekst|formål",
    "Finnish": "viesti|viite(numero)?|kuvaus|selite|kommentti|huomautus|lisätiedot|lasku",
    "Polish": "opis|uwag[ai]|komentarz|notatk[ai]|wiadomość|tytułem",
    "Czech and Slovak": "poznámk[ay]|[sz]práva|popis|komentář|účel",
    "Hungarian": "közlemény|megjegyzés(ek)?|leírás|üzenet|jegyzet",
    "Romanian": "descriere|detalii|comentari[iu]|observații|mesaj|explicați[ei]|referință",
    "Turkish": "aç[ıi]klama(lar|sı)?|not(lar)?|yorum|referans|konu",
    "Indonesian": "keterangan|catatan|deskripsi|berita|pesan|komentar|referensi|uraian",
    "Vietnamese": "ghi chú|nội dung|mô tả|diễn giải|lời nhắn|tin nhắn|lý do|bình luận",
    "Russian": "комментари[йи]|примечани[ея]|описание|заметк[аи]|сообщение|основание",
    "Ukrainian and Bulgarian": "коментар|примітк[аи]|опис|призначення|повідомлення|нотатк[аи]|(за)?бележка",
    "Greek": "σχόλι[οα]|σημείωση|σημειώσεις|περιγραφή|αιτιολογία|παρατηρήσεις|μήνυμα",
    "Arabic and Persian": "(ال)?(ملاحظة|ملاحظات|وصف|بيان|تعليق|مرجع|رسالة|مذكرة|تفاصيل)|توضیح(ات)?|شرح|یادداشت|بابت",
    "Hebrew": "הערה|הערות|תיאור|פרטים|הודעה|אסמכתא",
    "Hindi": "टिप्पणी|विवरण|नोट|संदेश|संदर्भ|मेमो",
    "Japanese": "備考欄?|摘要|コメント|説明|内容|メッセージ|用途|件名|注記",
    "Chinese": "備註|備注|说明|說明|附言|描述|留言|注释|事由",
    "Korean": "비고|적요|내용|설명|메시지|코멘트|용도",
}
FOREIGN_MEMO: Final = "|".join([_FOREIGN_MEMO, _FOREIGN_REMARK, *_THIRD_MEMOS.values()])
THIRD_MEMO: Final = f"{MEMO}|{REMARK}|{_ENGLISH_THIRD_MEMO}|{FOREIGN_MEMO}"
"""The titles for the last of three columns, where a memo is expected."""
BESIDE_MEMO: Final = (
    r"number|no|nr|n|id|line|public|optional|your|our|short|additional|extra|transaction|or|"
    r"de|del|du|do|da|di|la|numéro|paiement|virement|pago|pagamento|przelewu|płatności|pro|platby|till?|ödeme|"
    r"платежа|платежу|chuyển khoản"
)
"""Words that can stand beside those, as in “Reference number”. “Private note” and “Bank details” are no memos."""
