"""Lists of payments, with what each pays or why it is refused.

A refused list stays refused. One that the manual doesn't promise may come to be asked about, but is never paid
differently.
"""

from collections.abc import Sequence
from typing import NamedTuple

from chain.units import Address
from chain.wallet.address import encode_address

NAMES = {name: Address(name.encode().ljust(20)) for name in ("Bakery", "Savings", "Omar", "Ines", "Mill, Ltd")}
BAKERY = encode_address(NAMES["Bakery"])
SAVINGS = encode_address(NAMES["Savings"])


class Paid(NamedTuple):
    payments: Sequence[str]
    """Each as ``name coins: memo``."""


class Refused(NamedTuple):
    line: int
    cause: str


LISTS: dict[str, Paid | Refused] = {
    # Paid
    "Account,Payee,Amount\nChecking,Bakery,2": Paid(["Bakery 2"]),
    "Name,Wallet,Amount\nThe corner shop,Bakery,2": Paid(["Bakery 2"]),
    "From,Account,Amount\nSavings,Bakery,2": Paid(["Bakery 2"]),
    f"Name,Address,Amount\nSavings,{BAKERY},2": Paid(["Bakery 2"]),
    f"Account,Payee,Amount\n{BAKERY},Bakery,2": Paid(["Bakery 2"]),
    "Account,Savings\nTotal,2\nMemo,Name,Amount\nrent,Bakery,2": Paid(["Bakery 2: rent"]),
    'Bakery, 2, "rent\nMay"': Paid(["Bakery 2: rent May"]),
    'Bakery;2;"a\nSavings, 2, b\nSavings, 3, c"': Paid(["Bakery 2: a Savings, 2, b Savings, 3, c"]),
    f"# wages\nBakery, 2.5, rolls, and coffee\n\n{BAKERY}\t1\tfrom a table\nBakery,3": Paid(
        ["Bakery 2.5: rolls, and coffee", "Bakery 1: from a table", "Bakery 3"]
    ),
    "Bakery, 2.5, rent, May": Paid(["Bakery 2.5: rent, May"]),
    'to,amount,memo\n"Bakery","2.5","rent, May"': Paid(["Bakery 2.5: rent, May"]),
    'Bakery,"2,5","rent, May",,\n,,,\n': Paid(["Bakery 2.5: rent, May"]),
    "Recipient;Amount;Memo\nBakery;2,5;rent, May\n;;": Paid(["Bakery 2.5: rent, May"]),
    "Bakery\t2,5\trent, May\t\t": Paid(["Bakery 2.5: rent, May"]),
    "sep=;\nto;amount;memo;;\nBakery;2,5;rent, May": Paid(["Bakery 2.5: rent, May"]),
    "# March\n\nBakery , 2.50 , rent, May ,,": Paid(["Bakery 2.5: rent, May"]),
    "Bakery, 2, rent; May\nBakery; 2; a, b\nBakery\t2\tc|d": Paid(
        ["Bakery 2: rent; May", "Bakery 2: a, b", "Bakery 2: c|d"]
    ),
    "to, amount\nBakery;2;rent\nBakery;2": Paid(["Bakery 2: rent", "Bakery 2"]),
    'Bakery, 2, "rent\nBakery, 2, 5" nails\nBakery, 2, "open\n# end': Paid(
        ["Bakery 2: rent", 'Bakery 2: 5" nails', "Bakery 2: open"]
    ),
    "Bakery, 2, two  spaces <a@b.org>": Paid(["Bakery 2: two  spaces <a@b.org>"]),
    'Bakery, 2, 4711\nBakery,"2",5\nBakery,2,02.03.2026': Paid(
        ["Bakery 2: 4711", "Bakery 2: 5", "Bakery 2: 02.03.2026"]
    ),
    "Name;Amount;Reference number\nBakery;2;4711": Paid(["Bakery 2: 4711"]),
    "Name;Amount;Email\nBakery;2;a@b.org": Paid(["Bakery 2"]),
    "Name;Amount;Memo;\nBakery;2;rent;a@b.org": Paid(["Bakery 2: rent"]),
    "Bakery\t1.000\trent; May": Paid(["Bakery 1: rent; May"]),
    "to,amount,memo,checked by\nBakery,2.5,rent,Omar": Paid(["Bakery 2.5: rent"]),
    "memo,amount,to\nrent,2.5,Bakery": Paid(["Bakery 2.5: rent"]),
    "AMOUNT (CR);Note;Pay To\n2,5;rent;Bakery": Paid(["Bakery 2.5: rent"]),
    "Betrag\tVerwendungszweck\tEmpfänger\n2,5\trent\tBakery": Paid(["Bakery 2.5: rent"]),
    "#,Payee,Value date,Price,Amount,Description\n1,Bakery,1 May,1.25,2.5,rent": Paid(["Bakery 2.5: rent"]),
    "Order,recipient_name,total,reference\n#12,Bakery,2.5,rent": Paid(["Bakery 2.5: rent"]),
    'Name,Address,Amount,Memo\nBakery,"1 Mill Lane, Leeds",2.5,rent': Paid(["Bakery 2.5: rent"]),
    "Payments of May;;\n\nmemo;to;amount;;\nrent;Bakery;2,5;;": Paid(["Bakery 2.5: rent"]),
    "amount,Mpokeaji,memo\n2.5,Bakery,rent": Paid(["Bakery 2.5: rent"]),
    "Name, first;Amount;Memo;Date\nBakery;5;rent;1 May": Paid(["Bakery 5: rent"]),
    "Name, first\tReference\tAmount\nBakery\t4711\t5": Paid(["Bakery 5: 4711"]),
    "Name, first;Reference;Amount\nBakery;4711;5": Paid(["Bakery 5: 4711"]),
    "Name;Amount;\nBakery;2;a@b.org": Paid(["Bakery 2: a@b.org"]),
    "Omar, 2, 5": Paid(["Omar 2: 5"]),
    "Omar, 1, 000": Paid(["Omar 1: 000"]),
    "Name,Amount,Info\nOmar,2,rent": Paid(["Omar 2: rent"]),
    "Name,Amount,Item\nOmar,2,rent": Paid(["Omar 2: rent"]),
    "Date,Account,Description,Amount\n2026-03-02,Savings,Omar,12.5": Paid(["Savings 12.5: Omar"]),
    ";May;\nName;Amount;Reference\nOmar;15;4711": Paid(["Omar 15: 4711"]),
    "Nom;Montant;Commentaire\nOmar;1;rent": Paid(["Omar 1: rent"]),
    # Refused, since they have two readings
    "Name,Amount,Price,Total\nBakery,5,2,10": Refused(1, "could both be the amounts"),
    "Bakery,2,50 rent": Refused(1, "2,50 could be one number"),
    "Name,Amount,Date,Memo\nBakery,2,500": Refused(2, "2,500 could be one number"),
    'Bakery, 2, "rent\nSavings, 2, nails of 5"': Refused(2, "part of the quoted text"),
    "Name,Amount,Total\nBakery,2,2": Refused(2, "2,2 could be one number"),
    "Name,Amount (CR),Amount (EUR)\nBakery,2,7": Refused(2, "2,7 could be one number"),
    "Name,Amount,Year,Memo\nBakery,2,2026": Refused(2, "2,2026 could be one number"),
    "Name,Amount,Reference\nBakery,2,4711": Refused(2, "2,4711 could be one number"),
    "Bakery,2,3 tickets": Refused(1, "2,3 could be one number"),
    "Bakery,2,2026 fees": Refused(1, "2,2026 could be one number"),
    "id,to,amount,memo,date\n1,Bakery,2,5": Refused(2, "2,5 could be one number"),
    'Bakery, 2, "rent\nBakery, 2, nails of 5"\nBakery, 2, "open\n# end': Refused(2, "part of the quoted text"),
    "id,to,amount,memo\n1,Bakery,2,5": Refused(2, "2,5 could be one number"),
    "to,amount,email\nBakery,2,5": Refused(2, "2,5 could be one number"),
    "Omar,12,10 pizzas": Refused(1, "12,10 could be one number"),
    "Omar,12,10 pizzas\nInes,5,rent": Refused(1, "12,10 could be one number"),
    "Omar,12,24 March": Refused(1, "12,24 could be one number"),
    "Omar,12,100 flyers\nInes,5,rent": Refused(1, "12,100 could be one number"),
    "Omar,12,3 pizzas": Refused(1, "12,3 could be one number"),
    "Omar,2,5 rent": Refused(1, "2,5 could be one number"),
    "Omar,2,50 rent": Refused(1, "2,50 could be one number"),
    "Omar,2,50€": Refused(1, "2,50 could be one number"),
    "Omar,12,10 euros for lunch": Refused(1, "12,10 could be one number"),
    "Name,Amount,Memo\nSavings,1,500\nSavings,5": Refused(2, "1,500 could be one number"),
    "Name,Amount,Memo\nOmar,2,50": Refused(2, "2,50 could be one number"),
    "Name,Amount,Reference\nOmar,2,0001": Refused(2, "2,0001 could be one number"),
    "Name,Amount,Room,Memo\nOmar,2,12": Refused(2, "2,12 could be one number"),
    "Name;Amount;Room;Memo\nOmar,2,12,rent": Refused(2, "2,12 could be one number"),
    "Name,Amount,Total,Memo\nOmar,5,5,bus\nInes,7,12,lunch": Refused(1, "could both be the amounts"),
    "Name;Betrag;Summe\nOmar;5;5\nInes;7;12": Refused(1, "could both be the amounts"),
    "Name;Coins;Total\nOmar;5;5\nInes;7;12": Refused(1, "could both be the amounts"),
    "Name;Total;Amount\nOmar;5;5\nInes;12;7": Refused(1, "could both be the amounts"),
    "Name,Amount,Fee,Total\nOmar,5,0.5,5.5": Refused(1, "could both be the amounts"),
    "Name,Amount,,Total\nOmar,5,,12\nInes,7,,": Refused(1, "could both be the amounts"),
    "Name,Amount,Tax,Total\nOmar,5,0.5,5.5": Refused(1, "could both be the amounts"),
    "Name,Amount,Account\nOmar,2,Savings": Refused(1, "could both be the recipients"),
    "To,Contact,Amount\nOmar,Ines,2": Refused(1, "could both be the recipients"),
    "Name;Amount;Total\nOmar;2 pizzas;10": Refused(1, "could both be the amounts"),
    "Name,Amount,Memo\nOmar,2,50\nInes,5,rent": Refused(2, "2,50 could be one number"),
    "Name,Amount,Memo\nOmar,2,4711\nInes,1,500.25": Refused(3, "1,500.25 could be one number"),
    "Name,Amount,Memo\nOmar,2,4711\nInes,5": Refused(2, "2,4711 could be one number"),
    "Name,Amount,Memo\nOmar,2,4711\nInes,5,rent,May": Refused(2, "2,4711 could be one number"),
    "Name,Amount,Room,Memo\nOmar,2,12\nInes,5,14,tea": Refused(2, "2,12 could be one number"),
    "Omar,2,2026 fees\nInes,5,2026 fees": Refused(1, "2,2026 could be one number"),
    # Paid, since several rows all fill the heading
    "Name,Amount,Reference\nOmar,2,4711\nInes,5,0001": Paid(["Omar 2: 4711", "Ines 5: 0001"]),
    "Name,Amount,Memo,,\nOmar,2,2026 fees,,\nInes,5,,,": Paid(["Omar 2: 2026 fees", "Ines 5"]),
    "Name,Amount,Room,Memo\nOmar,2,12,rent\nInes,5,7,": Paid(["Omar 2: rent", "Ines 5"]),
    "Name,Amount,Date\nOmar,2,1 May\nInes,5,2 May": Paid(["Omar 2", "Ines 5"]),
    # Refused
    "Name;Amount;Total\nOmar;1.2E+03;1205": Refused(1, "could both be the amounts"),
    "Account,Payee,Amount\nSavings,Bakry,2": Refused(1, "“Account” and “Payee” could both be the recipients"),
    "Account,Name,Amount\nSavings,Bakry,2": Refused(1, "“Account” and “Name” could both be the recipients"),
    "Account,Amount,Payee\nSavings,2,Bakery": Refused(1, "“Account” and “Payee” could both be the recipients"),
    "Account,Counter Party,Amount\nSavings,Bakery,2": Refused(
        1, "“Account” and “Counter Party” could both be the recipients"
    ),
    f"Account,Payee,Amount\n{SAVINGS},Bakry,2": Refused(1, "“Account” and “Payee” could both be the recipients"),
    f"Payee,Account,Amount\nBakery,{SAVINGS},2": Refused(1, "“Payee” and “Account” could both be the recipients"),
    f"Name,Amount,Address\nBakery,2,{SAVINGS}": Refused(1, "“Name” and “Address” could both be the recipients"),
    "To,Contact,Amount\nBakery,Savings,2\nBakry,Savings,3": Refused(1, "could both be the recipients"),
    "Name,Contact,Amount\nBakry,Savings,2": Refused(1, "could both be the recipients"),
    "Name,Price,Line total\nBakery,2,10": Refused(1, "“Price” and “Line total” could both be the amounts"),
    "Name,Amount due,Amount paid\nBakery,2,10": Refused(1, "“Amount due” and “Amount paid” could both be the amounts"),
    "Date,Counter Party,Reference,Amount\nMay,Bakery,rent,2": Refused(1, "no recipient column was found"),
    "Bakery,5\nName,Amount\nSavings,7": Refused(1, "before the heading on line 2"),
    "Books,Bakry,5\nMemo,Name,Amount\nRent,Savings,7": Refused(1, "before the heading on line 2"),
    "Books,Bakery,5\nMemo,Name,Amount": Refused(1, "before the heading on line 2"),
    "Order,Name,Amount\n#1,Bakry,5\n#2,Savings,7": Refused(2, "no recipient with this name"),
    "Bakery,1,000 coins": Refused(1, "1,000 could be one number"),
    "Bakery, 2,5 rent": Refused(1, "2,5 could be one number"),
    "Name, Amount, Memo\nBakery, 2,50 rent": Refused(2, "2,50 could be one number"),
    "Bakery": Refused(1, "needs a recipient and an amount"),
    "Nobody, 1": Refused(1, "no recipient with this name"),
    "Bakery, none": Refused(1, "The amount must be a positive number of coins with at most 9 decimals"),
    "Bakery, 0": Refused(1, "the amount is 0"),
    "Bakery, 1, a\u202eb": Refused(1, "the memo has U+202E at position 1, a control character"),
    "Bakery, 2,5, lunch": Refused(1, "2,5 could be one number"),
    "Bakery, 1,000": Refused(1, "1,000 could be one number"),
    "Bakery, 1,000.50 CR, rent": Refused(1, "1,000.50 could be one number"),
    "Bakery, 1.000,50": Refused(1, "1.000,50 could be one number"),
    "Bakery;1.000;rent": Refused(
        1, "This amount is ambiguous in a list with decimal commas. Write it like 1000 or 1,0."
    ),
    "Bakery\t2,5\nBakery\t1.000": Refused(
        2, "This amount is ambiguous in a list with decimal commas. Write it like 1000 or 1,0."
    ),
    "to,memo,price,total\nBakery,rent,1,2": Refused(1, "“price” and “total” could both be the amounts"),
    "a,amount,b,c\nBakery,1,x,y": Refused(1, "no recipient column was found"),
    "memo,to,amount\nrent,Bakery,2,5": Refused(2, "it has more cells than the heading"),
    "to,amount,team,memo\nBakery,2,5,sales,rent": Refused(2, "it has more cells than the heading"),
    "to,amount,email\nBakery,2,5,a@b.org": Refused(2, "2,5 could be one number"),
    "Bakry,2\nto,amount\nBakery,2": Refused(1, "before the heading on line 2"),
    "Bakry,2,total\nBakery,2": Refused(1, "no recipient with this name"),
    "Bakery, 1\nBakery, x": Refused(2, "The amount must be a positive number of coins with at most 9 decimals"),
    "Bakry,,rent\nBakery,2\nBakery,3": Refused(1, "If this is a heading, begin it with #"),
    "Bakry,two,rent\nBakery,2\nBakery,3": Refused(1, "If this is a heading, begin it with #"),
    "Mpokeaji,Kiasi\nBakery,2\nBakery,3": Refused(1, "If this is a heading, begin it with #"),
    "Omar, 2,50 rent": Refused(1, "2,50 could be one number"),
    "Omar,1,000 rent": Refused(1, "1,000 could be one number"),
    "Omar,2,5": Refused(1, "2,5 could be one number"),
    "Omar,2,5 CR": Refused(1, "2,5 could be one number"),
    "Omar,1,500 coins": Refused(1, "1,500 could be one number"),
    "Omar,12,4711": Refused(1, "12,4711 could be one number"),
    "Savings,1,000": Refused(1, "1,000 could be one number"),
    "Name,Amount,Memo\nSavings,1,000\nSavings,5": Refused(2, "1,000 could be one number"),
    "Name,Amount,Memo\nSavings,1,000.50": Refused(2, "1,000.50 could be one number"),
    "Name,Amount,Date,Memo\nSavings,1,000": Refused(2, "1,000 could be one number"),
    "Name;Sum;Total;Memo\nOmar;5;6;bus": Refused(1, "“Sum” and “Total” could both be the amounts"),
    "Name;Price;Total\nOmar;2;10": Refused(1, "“Price” and “Total” could both be the amounts"),
    "Account,Payee,Amount\nSavings,Omar,2": Refused(1, "“Account” and “Payee” could both be the recipients"),
    "Name,Amount,Payee\nInes,2,Omar": Refused(1, "“Name” and “Payee” could both be the recipients"),
    "Name,Wallet,Amount\nOmar,Savings,2": Refused(1, "“Name” and “Wallet” could both be the recipients"),
    "Books,Omar,5\nMemo,Name,Amount\nRent,Omar,7": Refused(1, "before the heading on line 2"),
    "Omar; 2,5\nOmar; 1.000": Refused(
        2, "This amount is ambiguous in a list with decimal commas. Write it like 1000 or 1,0."
    ),
    "my secret password": Refused(1, "needs a recipient and an amount"),
    # Which column has the amounts
    "Name;Hours;Amount\nOmar;10;120": Paid(["Omar 120"]),
    "Name;Total hours;Betrag\nOmar;10;120": Paid(["Omar 120"]),
    "Pos;Name;Total\n1;Omar;5\n2;Ines;7": Paid(["Omar 5", "Ines 7"]),
    "No.;Name;Total\n7;Omar;5\n4;Ines;7": Paid(["Omar 5", "Ines 7"]),
    "Name;When;Date;Total;Reference\nOmar;1 May;20260302;5;4711": Paid(["Omar 5: 4711"]),
    "Name,Class,Amount due\nOmar,7b,12": Paid(["Omar 12"]),
    "Name;Invoice amount\nOmar;5": Paid(["Omar 5"]),
    "Name;Total due (incl. VAT)\nOmar;5": Paid(["Omar 5"]),
    "Name,Unit price,Total\nBakery,1,2": Refused(1, "could both be the amounts"),
    "Name,Total hours,Pay\nOmar,10,120": Refused(1, "“Total hours” and “Pay” could both be the amounts"),
    "Name,Total,Paid,Due\nOmar,50,20,30": Refused(1, "“Total”, “Paid” and “Due” could all be the amounts"),
    "Name;A;B;C;D\nOmar;1;2;3;4": Refused(1, "“C” and “D” could all be the amounts"),
    "Name;A;B;C;D;E\nOmar;1;2;3;4;5": Refused(1, "5 columns could be the amounts"),
    "Name,Amount paid,Due\nOmar,20,30": Refused(1, "could both be the amounts"),
    "Pay,Name,Total\n20,Omar,95\n10,Ines,80": Refused(1, "could both be the amounts"),
    "Name;Total;Date;\nOmar;5;;7": Refused(1, "“Total” and column 4 could both be the amounts"),
    "Name,Total hours\nOmar,10": Refused(1, "“Total hours” could be the amounts, or something else"),
    "Name,Total (points)\nOmar,10": Refused(1, "or something else"),
    "Name,Amount of work\nOmar,10": Refused(1, "or something else"),
    "Name\tHours\tPay\nOmar\t10\t120": Refused(1, "could both be the amounts"),
    "Mpokeaji\tSaa\tMalipo\nOmar\t10\t120": Refused(1, "name the columns to use “recipient” and “amount”"),
    "Name,Pay\nOmar,none": Refused(1, "no column has amounts"),
    # An account beside other names
    "Date,Account,Counterparty,Amount\n2026-03-02,Savings,Nobody,12.5": Refused(1, "could both be the recipients"),
    f"Account,Member,Amount\n{SAVINGS},Omar,2": Refused(1, "could both be the recipients"),
    "Account,Amount,Manager\n,2,Omar": Refused(1, "could both be the recipients"),
    "Account;Currency;Item;Amount\nSavings;CR;rent;2": Paid(["Savings 2"]),
    f"Payee,Account,Amount\nThe shop,{BAKERY},2": Paid(["Bakery 2"]),
    # Amounts that may be something else
    "Name\tAmount\nOmar\t1.250": Paid(["Omar 1.25"]),
    "Name\tBetrag\nOmar\t0.125\nInes\t1.25": Paid(["Omar 0.125", "Ines 1.25"]),
    "Name\tBetrag\nOmar\t1.250": Refused(2, "1.250 is ambiguous"),
    "Name\tImporte (CR)\nOmar\t12.500 CR": Refused(2, "12.500 CR is ambiguous"),
    "Nom\tTotal\nOmar\t1.250": Refused(2, "1.250 is ambiguous"),
    "Name\tTotal\tBemerkung\nOmar\t1.250\t": Refused(2, "1.250 is ambiguous"),
    "Omar\t1\t12,50": Refused(1, "both 1 and 12,50 could be the amount"),
    "Omar, 1, 12.5": Refused(1, "both 1 and 12.5 could be the amount"),
    "Omar;1;1.250,00 €;rent": Refused(1, "could be the amount"),
    "Omar\t1\t$12": Refused(1, "could be the amount"),
    "Omar, 1, 1.5 kg": Paid(["Omar 1: 1.5 kg"]),
    "Recipient\tAmount\tMemo\nOmar\t1\t12,50": Paid(["Omar 1: 12,50"]),
    "Omar\t2 50": Refused(1, "spaces only between thousands"),
    "Omar\t1 250,5": Paid(["Omar 1 250.5"]),
    "Name,Amount,Unit\nOmar,25,PZZ": Refused(2, "it names “PZZ”"),
    "Name,Amount,Units\nOmar,25,PZZ": Refused(2, "it names “PZZ”"),
    "Name;Units;Unit price;Amount;Unit\nOmar;5;3;15;CR": Paid(["Omar 15"]),
}
